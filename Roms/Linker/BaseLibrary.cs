using Mono.Cecil;
using Mono.Cecil.Cil;
using Wetware.Wasm;

namespace Wetware.Rom.Linker;

/// <summary>
/// Patches methods in the trimmed assemblies of .NET. A method is named as <c>Namespace.Type/Nested::Name</c>, which means all its
/// overloads, or with the names of its parameters' types, as in <c>Name(String,Int32)</c>. One that the trimmer has removed is skipped.
/// </summary>
internal sealed class BaseLibrary(RuntimePack runtime, List<ModuleDefinition> trimmed)
{
    private const string Rom = "Wetware.Rom";

    public HashSet<ModuleDefinition> Changed { get; } = [];

    /// <summary>Makes a method throw <see cref="PlatformNotSupportedException"/>.</summary>
    /// <param name="name">The method.</param>
    /// <param name="what">The call as its user knows it.</param>
    /// <param name="why">The reason, and the remedy.</param>
    public void Refuse(string name, string what, string why)
    {
        foreach (var method in Find(name))
        {
            var types = method.Module.TypeSystem;
            var code = Clear(method);
            code.Emit(OpCodes.Ldstr, what);
            code.Emit(OpCodes.Ldstr, why);
            code.Emit(OpCodes.Call, Replacement(method.Module, "Unsupported", types.Object, [types.String, types.String]));
            code.Emit(OpCodes.Throw);
        }
    }

    /// <summary>Makes a static method call the method of <c>Replacements</c> that has the same signature, and nothing else.</summary>
    public void Replace(string name, string replacement)
    {
        foreach (var method in Find(name))
        {
            var code = Clear(method);
            foreach (var parameter in method.Parameters)
            {
                code.Emit(OpCodes.Ldarg, parameter);
            }

            var types = method.Parameters.Select(static parameter => parameter.ParameterType);
            code.Emit(OpCodes.Call, Replacement(method.Module, replacement, method.ReturnType, types));
            code.Emit(OpCodes.Ret);
        }
    }

    /// <summary>Makes a method start with a call of a method of <c>Replacements</c>, which gets the arguments at some positions.</summary>
    public void Precede(string name, string replacement, params int[] positions)
    {
        foreach (var method in Find(name))
        {
            var code = method.Body.GetILProcessor();
            var first = method.Body.Instructions[0];
            var parameters = Array.ConvertAll(positions, position => method.Parameters[position]);
            Array.ForEach(parameters, parameter => code.InsertBefore(first, code.Create(OpCodes.Ldarg, parameter)));
            var types = parameters.Select(static parameter => parameter.ParameterType);
            var called = Replacement(method.Module, replacement, method.Module.TypeSystem.Void, types);
            code.InsertBefore(first, code.Create(OpCodes.Call, called));
        }
    }

    /// <exception cref="LinkException">The runtime has no such method.</exception>
    private List<MethodDefinition> Find(string name)
    {
        if (FindIn(runtime.Assemblies, name).Count == 0)
        {
            throw LinkedModule.Mismatch($"it has no method {name}");
        }

        var methods = FindIn(trimmed, name);
        Changed.UnionWith(methods.Select(static method => method.Module));
        return methods;
    }

    private static List<MethodDefinition> FindIn(List<ModuleDefinition> modules, string name)
    {
        var parts = name.Split("::");
        var methods = modules.SelectMany(module => module.GetType(parts[0])?.Methods ?? []);
        return [.. methods.Where(method => method.Name == parts[1] || Overload(method) == parts[1])];

        static string Overload(MethodDefinition method) =>
            $"{method.Name}({string.Join(',', method.Parameters.Select(static parameter => parameter.ParameterType.Name))})";
    }

    private static ILProcessor Clear(MethodDefinition method)
    {
        method.IsInternalCall = false;
        method.Body = new MethodBody(method);
        return method.Body.GetILProcessor();
    }

    private static MethodReference Replacement(
        ModuleDefinition module,
        string name,
        TypeReference result,
        IEnumerable<TypeReference> parameters
    )
    {
        var scope = module.AssemblyReferences.FirstOrDefault(static reference => reference.Name == Rom);
        if (scope is null)
        {
            scope = new AssemblyNameReference(Rom, new Version(0, 0, 0, 0));
            module.AssemblyReferences.Add(scope);
        }

        var method = new MethodReference(name, result, new TypeReference(Rom, "Replacements", module, scope));
        foreach (var type in parameters)
        {
            method.Parameters.Add(new(type));
        }

        return method;
    }
}
