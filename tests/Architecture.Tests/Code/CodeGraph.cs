using System.Reflection;
using System.Reflection.Emit;
using System.Runtime.CompilerServices;

namespace Wetware.Architecture.Tests.Code;

/// <summary>The members that each member of our assemblies uses, read from the compiled code.</summary>
internal sealed class CodeGraph
{
    private const BindingFlags Declared =
        BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Static | BindingFlags.Instance | BindingFlags.DeclaredOnly;

    private static readonly Lazy<CodeGraph> Loaded = new(() => new CodeGraph());
    private readonly Dictionary<MethodBase, HashSet<MemberInfo>> _uses = [];
    private readonly Dictionary<MethodBase, HashSet<string>> _strings = [];

    private CodeGraph()
    {
        Assemblies = [.. Layers.Names.Select(Assembly.Load)];
        Types = [.. Assemblies.SelectMany(assembly => assembly.GetTypes())];
        foreach (var method in Types.SelectMany(MethodsOf))
        {
            Read(method);
        }
    }

    /// <summary>The graph of the assemblies that ship in packages, read once for all tests.</summary>
    public static CodeGraph Instance => Loaded.Value;

    public IReadOnlyList<Assembly> Assemblies { get; }

    /// <summary>All types, including nested and compiler-generated ones.</summary>
    public IReadOnlyList<Type> Types { get; }

    /// <summary>All methods and constructors that our code declares.</summary>
    public IEnumerable<MethodBase> Methods => _uses.Keys;

    /// <summary>The members that the body of <paramref name="method"/> mentions. For generics, the open definition.</summary>
    public IReadOnlyCollection<MemberInfo> UsesOf(MethodBase method) => _uses.TryGetValue(method, out var uses) ? uses : [];

    /// <summary>The strings that the body of <paramref name="method"/> loads. They may be names for reflection.</summary>
    public IReadOnlyCollection<string> StringsOf(MethodBase method) => _strings.TryGetValue(method, out var strings) ? strings : [];

    /// <summary>The outermost type that contains <paramref name="type"/>.</summary>
    public static Type Outermost(Type type)
    {
        while (type.DeclaringType is { } outer)
        {
            type = outer;
        }

        return type;
    }

    /// <summary>
    /// Each of our types with the types that it mentions in bodies, signatures, fields, bases and interfaces. A nested type counts as its
    /// outermost type.
    /// </summary>
    public Dictionary<Type, HashSet<Type>> TypeUses()
    {
        var uses = Types.Select(Outermost).Distinct().ToDictionary(type => type, _ => new HashSet<Type>());
        foreach (var type in Types)
        {
            var mentioned = uses[Outermost(type)];
            foreach (var part in Mentions(type).SelectMany(Parts).Select(Outermost).Where(uses.ContainsKey))
            {
                mentioned.Add(part);
            }

            mentioned.Remove(Outermost(type));
        }

        return uses;
    }

    private static IEnumerable<MethodBase> MethodsOf(Type type) => [.. type.GetMethods(Declared), .. type.GetConstructors(Declared)];

    private IEnumerable<Type?> Mentions(Type type)
    {
        yield return type.BaseType;
        foreach (var mentioned in type.GetInterfaces().Concat(type.GetFields(Declared).Select(field => field.FieldType)))
        {
            yield return mentioned;
        }

        foreach (var method in MethodsOf(type))
        {
            yield return (method as MethodInfo)?.ReturnType;
            foreach (var parameter in method.GetParameters())
            {
                yield return parameter.ParameterType;
            }

            foreach (var member in UsesOf(method))
            {
                yield return member as Type ?? member.DeclaringType;
            }
        }
    }

    private static IEnumerable<Type> Parts(Type? type)
    {
        if (type is null || type.IsGenericParameter)
        {
            return [];
        }

        if (type.HasElementType)
        {
            return Parts(type.GetElementType());
        }

        return type.IsConstructedGenericType
            ? type.GetGenericArguments().SelectMany(Parts).Append(type.GetGenericTypeDefinition())
            : [type];
    }

    private void Read(MethodBase method)
    {
        var uses = _uses[method] = [];
        if (method.GetCustomAttribute<StateMachineAttribute>() is { } machine)
        {
            // The compiler moves the body of an async method or an iterator to a type of its own.
            uses.UnionWith(MethodsOf(machine.StateMachineType));
        }

        if (method.GetMethodBody()?.GetILAsByteArray() is not { } il)
        {
            return;
        }

        var typeArguments = method.DeclaringType is { IsGenericType: true } generic ? generic.GetGenericArguments() : null;
        var methodArguments = method.IsGenericMethod ? method.GetGenericArguments() : null;
        foreach (var (kind, token) in IlReader.Tokens(il))
        {
            if (kind == OperandType.InlineString)
            {
                (_strings.TryGetValue(method, out var strings) ? strings : _strings[method] = []).Add(method.Module.ResolveString(token));
            }
            else if (method.Module.ResolveMember(token, typeArguments, methodArguments) is { } member)
            {
                uses.UnionWith(Definitions(member));
            }
        }
    }

    /// <summary>The open definition of a member, and its type arguments.</summary>
    private static IEnumerable<MemberInfo> Definitions(MemberInfo member)
    {
        if (member is Type type)
        {
            return Parts(type);
        }

        if (member.DeclaringType is { IsArray: true } array)
        {
            // The runtime makes the methods of an array with several dimensions, so they have no definition.
            return Parts(array);
        }

        var arguments = member is MethodInfo { IsGenericMethod: true } method ? method.GetGenericArguments().SelectMany(Parts) : [];
        var closed = member.DeclaringType is { IsConstructedGenericType: true } owner ? owner.GetGenericArguments().SelectMany(Parts) : [];
        return arguments.Concat(closed).Append(member.Module.ResolveMember(member.MetadataToken)!);
    }
}
