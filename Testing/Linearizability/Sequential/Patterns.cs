using System.Reflection;
using System.Runtime.CompilerServices;
using Wetware.Linearizability.Values;

namespace Wetware.Linearizability.Sequential;

/// <summary>Finds the members by which <c>await</c>, <c>foreach</c> and <c>await foreach</c> use a type, which needs no interface.</summary>
internal static class Patterns
{
    private const BindingFlags Any = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic;

    /// <summary>A method of the type or of one of its interfaces that can be called without arguments; null for none.</summary>
    public static MethodInfo? MemberOf(Type type, string name) =>
        type.GetInterfaces()
            .Prepend(type)
            .SelectMany(level => level.GetMember(name, MemberTypes.Method, Any))
            .Cast<MethodInfo>()
            .FirstOrDefault(static method => !method.IsGenericMethod && NeedsNone(method.GetParameters()));

    /// <summary>Also finds an extension method for exactly this type, in its own assembly or in that of the test.</summary>
    public static MethodInfo? MethodOf(Type type, string name, Assembly test)
    {
        if (MemberOf(type, name) is { } member)
        {
            return member;
        }

        // A test may define "await 5.Seconds()", but an operation that returns a TimeSpan means that value.
        if (Shape.IsScalar(type) || type.IsAssignableTo(typeof(IFormattable)))
        {
            return null;
        }

        Assembly[] homes = ObjectParts.IsOfLibrary(type) ? [test] : [type.Assembly, test];
        return homes
            .Distinct()
            .SelectMany(home => ExtensionsIn(home, name))
            .Select(method => Bind(method, type))
            .FirstOrDefault(static method => method is not null);
    }

    /// <summary>Calls a method that this class has found.</summary>
    public static object? Call(MethodInfo method, object target)
    {
        // Null stands for the default of a struct, such as a token.
        var arguments = Array.ConvertAll(method.GetParameters(), static one => one.HasDefaultValue ? one.DefaultValue : null);
        if (method.IsStatic)
        {
            arguments[0] = target;
        }

        return method.Invoke(method.IsStatic ? null : target, BindingFlags.DoNotWrapExceptions, null, arguments, null);
    }

    /// <summary>Returns the function that does what <c>foreach</c> does; null if the method gives no enumerator that can be boxed.</summary>
    public static Func<object, IEnumerable<object?>>? ItemsBy(MethodInfo? getEnumerator)
    {
        if (
            getEnumerator?.ReturnType is not { IsByRefLike: false } type
            || MemberOf(type, "MoveNext") is not { } moveNext
            || MemberOf(type, "get_Current") is not { ReturnType.IsByRefLike: false } current
        )
        {
            return null;
        }

        return Items;

        IEnumerable<object?> Items(object source)
        {
            var enumerator = Call(getEnumerator, source)!;
            using var disposal = enumerator as IDisposable;
            while (Call(moveNext, enumerator) is true)
            {
                yield return Call(current, enumerator);
            }
        }
    }

    private static bool NeedsNone(IEnumerable<ParameterInfo> parameters) => parameters.All(static one => one.IsOptional);

    private static IEnumerable<MethodInfo> ExtensionsIn(Assembly home, string name)
    {
        if (home.IsDynamic || !home.IsDefined(typeof(ExtensionAttribute)))
        {
            return [];
        }

        Type?[] owners;
        try
        {
            owners = home.GetTypes();
        }
        catch (ReflectionTypeLoadException failure)
        {
            owners = failure.Types;
        }

        return owners
            .Where(static owner => owner is { IsAbstract: true, IsSealed: true })
            .SelectMany(owner => owner!.GetMember(name, BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic))
            .OfType<MethodInfo>()
            .Where(static method => method.IsDefined(typeof(ExtensionAttribute)) && NeedsNone(method.GetParameters().Skip(1)));
    }

    /// <summary>Infers the type arguments of an extension method from its receiver; null if it is for another type.</summary>
    private static MethodInfo? Bind(MethodInfo method, Type receiver)
    {
        var (declared, arguments) = (method.GetParameters()[0].ParameterType, new Type[method.GetGenericArguments().Length]);
        if (declared.IsGenericParameter || !Fits(declared, receiver) || Array.Exists(arguments, static one => one is null))
        {
            return null;
        }

        return arguments is [] ? method : method.MakeGenericMethod(arguments);

        bool Fits(Type open, Type actual)
        {
            if (open.IsGenericParameter)
            {
                return (arguments[open.GenericParameterPosition] ??= actual) == actual;
            }

            return open == actual
                || (
                    open is { IsGenericType: true, ContainsGenericParameters: true }
                    && open.HasSameMetadataDefinitionAs(actual)
                    && open.GetGenericArguments().Zip(actual.GetGenericArguments(), Fits).All(static fits => fits)
                );
        }
    }
}
