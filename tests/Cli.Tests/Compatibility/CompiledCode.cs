using System.CommandLine.Invocation;
using System.Reflection;
using System.Reflection.Emit;
using System.Runtime.CompilerServices;
using Wetware.Architecture.Tests.Code;

namespace Wetware.Cli.Tests.Compatibility;

/// <summary>Reads the IL of ww: what a method mentions, and which methods a delegate can reach.</summary>
internal static class CompiledCode
{
    public const BindingFlags Declared =
        BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance | BindingFlags.Static | BindingFlags.DeclaredOnly;

    public static Assembly Program { get; } = typeof(Commands).Assembly;

    public static IEnumerable<MethodBase> Methods(Type type) => type.GetMembers(Declared).OfType<MethodBase>();

    /// <summary>The string literals and the members in the body of a method.</summary>
    public static IEnumerable<object> Operands(MethodBase method) =>
        from token in IlReader.Tokens(method.GetMethodBody()?.GetILAsByteArray() ?? [])
        select token.Kind == OperandType.InlineString
            ? (object)method.Module.ResolveString(token.Token)
            : method.Module.ResolveMember(
                token.Token,
                method.DeclaringType!.GetGenericArguments(),
                method.IsGenericMethod ? method.GetGenericArguments() : null
            )!;

    /// <summary>An object, and everything that it captures through delegates and closures.</summary>
    public static HashSet<object> Captured(object root)
    {
        var found = new HashSet<object>(ReferenceEqualityComparer.Instance);
        Add(root);
        return found;

        void Add(object? value)
        {
            if (value is null || !found.Add(value))
            {
                return;
            }

            if (value is Delegate function)
            {
                Add(function.Target);
            }
            else if (value == root || value is CommandLineAction || value.GetType().IsDefined(typeof(CompilerGeneratedAttribute)))
            {
                Array.ForEach(value.GetType().GetFields(Declared & ~BindingFlags.Static), field => Add(field.GetValue(value)));
            }
        }
    }

    /// <summary>The methods of ww that a handler can run, without those of the types that <paramref name="skip"/> selects.</summary>
    public static HashSet<MethodBase> Reachable(object handler, Func<Type, bool> skip)
    {
        var found = new HashSet<MethodBase>();
        var waiting = new Queue<MethodBase>(Captured(handler).OfType<Delegate>().Select(static function => function.Method));
        while (waiting.TryDequeue(out var method))
        {
            if (
                (method.Module.Assembly == Program || method.Module.Assembly == typeof(AspNetCore.WetwareEndpoints).Assembly)
                && !skip(method.DeclaringType!)
                && found.Add(method)
            )
            {
                foreach (var next in Successors(method))
                {
                    waiting.Enqueue(next);
                }
            }
        }

        return found;
    }

    private static IEnumerable<MethodBase> Successors(MethodBase method) =>
        Operands(method)
            .SelectMany(static operand =>
                operand switch
                {
                    ConstructorInfo created => Methods(created.DeclaringType!).Where(static one => one.IsVirtual).Append(created),
                    MethodBase called => [called],
                    FieldInfo { IsStatic: true, DeclaringType.TypeInitializer: { } initializer } => [initializer],
                    _ => [],
                }
            )
            .Concat(method.GetCustomAttributes<StateMachineAttribute>().SelectMany(static machine => Methods(machine.StateMachineType)));
}
