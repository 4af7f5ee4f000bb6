using System.Reflection;
using FsCheck;
using FsCheck.Fluent;

namespace Wetware.Linearizability.Sequential;

/// <summary>Generates the unions and closed classes of C#, which FsCheck does not know: it chooses a case, and generates its fields.</summary>
internal sealed class CaseGenerators
{
    private IArbMap _map;

    private CaseGenerators(IArbMap map) => _map = map;

    /// <summary>Adds a generator for each such type within an argument, unless the user has registered one.</summary>
    public static IArbMap AddTo(IArbMap map, Type argument)
    {
        var generators = new CaseGenerators(map);
        foreach (var type in TypesIn(argument, []).Where(type => CasesOf(type).Length > 0 && !CanGenerate(map, type)))
        {
            typeof(CaseGenerators)
                .GetMethod(nameof(Add), BindingFlags.Instance | BindingFlags.NonPublic)!
                .MakeGenericMethod(type)
                .Invoke(generators, null);
        }

        return generators._map;
    }

    private static bool CanGenerate(IArbMap map, Type type)
    {
        try
        {
            return map.ArbFor(type) is not null;
        }
        catch (Exception failure) when (failure is not OutOfMemoryException)
        {
            // FsCheck throws a plain exception for a type that it does not handle.
            return false;
        }
    }

    /// <summary>The constructor of each case; none for a type that has no cases. A case without fields has only itself.</summary>
    private static ConstructorInfo[] CasesOf(Type type)
    {
        if (Has(type, "UnionAttribute"))
        {
            return Array.FindAll(type.GetConstructors(), static one => one.GetParameters().Length == 1);
        }

        if (Has(type, "ClosedAttribute") || Has(type, "IsClosedTypeAttribute"))
        {
            return
            [
                .. type
                    .Assembly.GetTypes()
                    .Select(one => one.IsGenericTypeDefinition ? Instantiate(one, type) : one)
                    .Where(one => one is { IsAbstract: false } && one.IsSubclassOf(type))
                    .Select(static one => one!.GetConstructors().MaxBy(static constructor => constructor.GetParameters().Length))
                    .OfType<ConstructorInfo>(),
            ];
        }

        return
            !type.IsAbstract
            && !ObjectParts.IsOfLibrary(type)
            && type.GetProperties() is []
            && type.GetFields() is []
            && type.GetConstructor([]) is { } only
            ? [only]
            : [];
    }

    /// <summary>Makes <c>Some&lt;int&gt;</c> of <c>Some&lt;T&gt;</c> for <c>Option&lt;int&gt;</c>; null if it is no such case.</summary>
    private static Type? Instantiate(Type open, Type closed) =>
        open.BaseType is { } parent
        && parent.HasSameMetadataDefinitionAs(closed)
        && parent.GetGenericArguments().SequenceEqual(open.GetGenericArguments())
            ? open.MakeGenericType(closed.GenericTypeArguments)
            : null;

    private static bool Has(Type type, string attribute) =>
        type.CustomAttributes.Any(one => one.AttributeType.FullName == $"System.Runtime.CompilerServices.{attribute}");

    /// <summary>Adds the type and those of its parts, to any depth.</summary>
    private static HashSet<Type> TypesIn(Type type, HashSet<Type> found)
    {
        if (found.Add(type))
        {
            ConstructorInfo[] constructors = ObjectParts.IsOfLibrary(type) ? [] : [.. CasesOf(type), .. type.GetConstructors()];
            var parts = constructors
                .SelectMany(static one => one.GetParameters())
                .Select(static one => one.ParameterType)
                .Concat(type.GetElementType() is { } item ? [item] : type.GenericTypeArguments);
            foreach (var part in parts)
            {
                TypesIn(part, found);
            }
        }

        return found;
    }

    /// <summary>A case that contains its own type gets half the size, and none is chosen at size 0. So a tree ends.</summary>
    private void Add<T>()
    {
        var cases = CasesOf(typeof(T));
        var leaves = Array.FindAll(cases, static one =>
            !one.GetParameters().Any(static field => TypesIn(field.ParameterType, []).Contains(typeof(T)))
        );
        var generator = Gen.Sized(size =>
            Gen.Elements(size == 0 && leaves.Length > 0 ? leaves : cases)
                .SelectMany(one => Create(one).Resize(leaves.Contains(one) ? size : size / 2))
        );
        _map = _map.MergeArb(generator.Select(static value => (T)value).ToArbitrary());
    }

    private Gen<object> Create(ConstructorInfo constructor) =>
        constructor
            .GetParameters()
            .Aggregate(Gen.Constant<object?[]>([]), (earlier, field) =>
                earlier.SelectMany(all => _map.ArbFor(field.ParameterType).Generator.Select(object?[] (one) => [.. all, one]))
            )
            .Select(constructor.Invoke);
}
