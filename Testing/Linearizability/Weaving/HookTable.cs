using System.Reflection;
using Mono.Cecil;
using Mono.Cecil.Cil;
using Wetware.Linearizability.Hooks;
using Wetware.Linearizability.Races;

namespace Wetware.Linearizability.Weaving;

/// <summary>
/// Finds the hook (the method that replaces one of the base library) for a call, by the rules of <see cref="ReplacesAttribute"/>, and
/// imports it into one module.
/// </summary>
internal sealed class HookTable
{
    private readonly ModuleDefinition _module;
    private readonly Dictionary<string, MethodInfo> _replacements = [];
    private readonly HashSet<string> _owners = [];
    private readonly Dictionary<MethodInfo, MethodReference> _imported = [];
    private readonly Dictionary<AssemblyNameReference, bool> _isBaseLibrary = [];

    private readonly Dictionary<string, MethodInfo> _limits = typeof(WaitLimit)
        .GetMethods()
        .Where(static method => method.Name == nameof(WaitLimit.Of))
        .ToDictionary(static method => string.Join(',', NamesOf(method)));

    public HookTable(ModuleDefinition module)
    {
        _module = module;
        Type[] classes =
        [
            typeof(MonitorHooks),
            typeof(SignalHooks),
            typeof(ReaderWriterHooks),
            typeof(ThreadHooks),
            typeof(TaskHooks),
            typeof(CancellationHooks),
            typeof(TimerHooks),
            typeof(ContextHooks),
            typeof(HttpHooks),
            typeof(WatcherHooks),
            typeof(EmitHooks),
            typeof(TornCopies),
            typeof(RegisteredWaitHooks),
            typeof(ClockHooks),
            typeof(ClockHooks.Offsets),
            typeof(EntropyHooks),
            typeof(EntropyHooks.Identity),
        ];
        foreach (var hook in classes.SelectMany(static type => type.GetMethods()))
        {
            if (hook.GetCustomAttribute<ReplacesAttribute>() is { } replaces)
            {
                var owner = NameOf(replaces.Owner ?? hook.GetParameters()[0].ParameterType);
                _owners.Add(owner);
                _replacements.Add(Key(owner, hook.Name, hook.GetGenericArguments().Length, NamesOf(hook)), hook);
            }
        }
    }

    public static string NamespaceOf(TypeReference type) =>
        type.GetElementType().DeclaringType is { } outer ? NamespaceOf(outer) : type.Namespace;

    public bool IsBaseLibrary(AssemblyNameReference assembly) =>
        _isBaseLibrary.TryGetValue(assembly, out var known) ? known : _isBaseLibrary[assembly] = ThreadSafety.IsBaseLibrary(assembly.Name);

    public Instruction Call(Delegate hook) => Call(hook.Method);

    public Instruction Call(MethodInfo hook, params TypeReference[] arguments)
    {
        var method = _imported.GetValueOrDefault(hook) ?? (_imported[hook] = _module.ImportReference(hook));
        if (arguments.Length > 0)
        {
            var instance = new GenericInstanceMethod(method);
            Array.ForEach(arguments, instance.GenericArguments.Add);
            method = instance;
        }

        return Instruction.Create(OpCodes.Call, method);
    }

    /// <summary>The instructions that take the place of a call; null if the call has no hook.</summary>
    /// <param name="callee">The method or constructor.</param>
    /// <param name="owner">The type on which it is called.</param>
    public Instruction[]? Replace(MethodReference callee, TypeReference owner)
    {
        if (
            !_owners.Contains(owner.Name)
            || NamespaceOf(owner)
                is not (
                    "System"
                    or "System.Threading"
                    or "System.Threading.Tasks"
                    or "System.Diagnostics"
                    or "System.IO"
                    or "System.Net.Http"
                    or "System.Reflection.Emit"
                    or "System.Collections.Generic"
                    or "System.Runtime.CompilerServices"
                )
        )
        {
            return null;
        }

        var isNew = callee.Name == ".ctor";
        var name = isNew ? $"New{owner.Name}" : callee.Name.Replace("get_", "", StringComparison.Ordinal);
        string[] parameters =
        [
            .. callee.HasThis && !isNew ? [owner.Name] : Array.Empty<string>(),
            .. callee.Parameters.Select(static one => NameOf(one.ParameterType)),
        ];
        TypeReference[] arguments =
        [
            .. (owner as GenericInstanceType)?.GenericArguments ?? [],
            .. (callee as GenericInstanceMethod)?.GenericArguments ?? [],
        ];
        if (_replacements.TryGetValue(Key(owner.Name, name, arguments.Length, parameters), out var exact))
        {
            return [Call(exact, arguments)];
        }

        for (var kept = 0; kept <= parameters.Length; kept++)
        {
            if (
                _limits.TryGetValue(string.Join(',', parameters[kept..]), out var limit)
                && _replacements.TryGetValue(
                    Key(owner.Name, name, arguments.Length, [.. parameters[..kept], nameof(WaitLimit)]),
                    out var hook
                )
            )
            {
                var dropsResult = !isNew && callee.ReturnType.MetadataType == MetadataType.Void && hook.ReturnType != typeof(void);
                return [Call(limit), Call(hook, arguments), Instruction.Create(dropsResult ? OpCodes.Pop : OpCodes.Nop)];
            }
        }

        return null;
    }

    private static string Key(string owner, string name, int arity, IEnumerable<string> parameters) =>
        $"{owner}.{name}`{arity}({string.Join(',', parameters)})";

    private static IEnumerable<string> NamesOf(MethodInfo method) => method.GetParameters().Select(static one => NameOf(one.ParameterType));

    private static string NameOf(Type type) =>
        type switch
        {
            { IsByRef: true } => NameOf(type.GetElementType()!),
            { IsGenericParameter: true } => "T",
            _ => type.Name,
        };

    private static string NameOf(TypeReference type) =>
        type switch
        {
            ByReferenceType reference => NameOf(reference.ElementType),
            GenericParameter => "T",
            _ => type.Name,
        };
}
