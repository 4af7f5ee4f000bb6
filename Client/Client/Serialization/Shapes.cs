using System.Collections.Concurrent;
using System.Reflection;
using System.Text.Json;
using Wetware.Client.Serialization.Code;

namespace Wetware.Client.Serialization;

/// <summary>The shapes of all types, under one application's JSON settings. Safe for concurrent use.</summary>
/// <param name="options">Gives the contracts as System.Text.Json makes them.</param>
/// <param name="registered">What the application has registered.</param>
internal sealed class Shapes(JsonSerializerOptions options, JsonRegistrations registered)
{
    private readonly ConcurrentDictionary<Type, Shape> _shapes = new();
    private readonly ConcurrentDictionary<Assembly, Type[]> _types = new();
    private readonly ConcurrentDictionary<Assembly, ILookup<Type, FieldInfo>> _statics = new();
    private int _surprises;

    /// <summary>The number of types that have <see cref="PublicMembers.HasSurprised"/>.</summary>
    public int Surprises => Volatile.Read(ref _surprises);

    public JsonSerializerOptions Options => options;

    public JsonRegistrations Registered => registered;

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

    /// <summary>The static fields that can hold an object of a class, in the assembly of the class and in that of the program.</summary>
    public IEnumerable<FieldInfo> StaticsOf(Type type)
    {
        var all = new[] { type.Assembly, Assembly.GetEntryAssembly() }
            .OfType<Assembly>()
            .Distinct()
            .Select(assembly => _statics.GetOrAdd(assembly, FindStatics));
        return all.SelectMany(statics => Declarations.LineageOf(type).SelectMany(one => statics[one]))
            .Union(Declarations.LineageOf(type).SelectMany(Declarations.StaticsOf).Where(one => type.IsAssignableTo(one.FieldType)));
    }

    public void CountSurprise() => Interlocked.Increment(ref _surprises);

    private Type[] TypesOf(Assembly assembly) => _types.GetOrAdd(assembly, Declarations.TypesOf);

    private ILookup<Type, FieldInfo> FindStatics(Assembly assembly) =>
        TypesOf(assembly)
            .Where(static one => !one.ContainsGenericParameters)
            .SelectMany(Declarations.StaticsOf)
            .ToLookup(static one => one.FieldType);
}
