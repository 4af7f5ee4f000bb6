using System.Collections.Concurrent;
using System.Reflection;
using System.Text.Json;

namespace Wetware.Client.Serialization;

/// <summary>The shapes of all types, under one application's JSON settings. Safe for concurrent use.</summary>
/// <param name="options">Gives the contracts as System.Text.Json makes them.</param>
/// <param name="registered">What the application has registered.</param>
/// <param name="behaviorOf">Describes the code of a type.</param>
internal sealed class Shapes(JsonSerializerOptions options, JsonRegistrations registered, Func<Shape, Behavior> behaviorOf)
{
    private readonly ConcurrentDictionary<Type, Shape> _shapes = new();
    private readonly ConcurrentDictionary<Assembly, Type[]> _types = new();

    public JsonSerializerOptions Options => options;

    public JsonRegistrations Registered => registered;

    /// <summary>Whether they serve a machine below cluster level 11, which must act as release 0.9 does.</summary>
    public bool IsLevel10 { get; init; }

    public Behavior BehaviorOf(Shape shape) => behaviorOf(shape);

    /// <summary>Returns the shape of a type. A nullable value type has the shape of its underlying type.</summary>
    public Shape Of(Type type) =>
        _shapes.GetOrAdd(type, static (type, all) => Nullable.GetUnderlyingType(type) is { } inner ? all.Of(inner) : new(type, all), this);

    /// <summary>
    /// The types that derive from a type in its own assembly. Other assemblies are left out, because processes differ in which they load.
    /// </summary>
    public IEnumerable<Shape> DerivedFrom(Type type) =>
        TypesOf(type.Assembly)
            .Where(static one => !one.IsAbstract)
            .Select(one => one.ContainsGenericParameters ? Declarations.CloseLike(one, type) : one)
            .OfType<Type>()
            .Where(one => one != type && one.IsAssignableTo(type))
            .Select(Of);

    private Type[] TypesOf(Assembly assembly) => _types.GetOrAdd(assembly, Declarations.TypesOf);
}
