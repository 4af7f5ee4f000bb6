using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization.Metadata;

namespace Wetware.Client.Serialization.Rule;

/// <summary>
/// Checks the fields of one class or struct. A field is stored if it is public, backs a public property, has the name of one, or has
/// <c>[JsonInclude]</c>. Any other needs <c>[JsonIgnore]</c>.
/// </summary>
/// <remarks>Each remedy names the field as release 0.9 has stored it, so that following the remedy keeps the stored data.</remarks>
internal sealed class FieldRule
{
    private const string OrIgnore = "or with [JsonIgnore] if it holds no data";

    private readonly Shape _shape;

    // The written properties that stand for no field so far.
    private readonly List<JsonPropertyInfo> _unpaired;

    public FieldRule(Shape shape)
    {
        _shape = shape;
        _unpaired = [.. shape.Info!.Properties.Where(static one => one.Get is not null)];
        _unpaired.FindAll(MemberFinder.IsSettable).ForEach(one => Store(one, one.PropertyType));
        if (!shape.IsApplicationObject)
        {
            return;
        }

        // Without metadata for its members, as under Native AOT, a type's fields cannot be paired with them.
        if (shape.Info.Properties.Any(static one => one.AttributeProvider is null))
        {
            return;
        }

        var others = Declarations.StateFieldsOf(shape.Type, Declarations.Declared).Where(field => !IsMember(field)).ToList();
        others = others.FindAll(field => !IsNamedAfterProperty(field));
        Findings.AddRange(others.Select(Explain));
        Findings.AddRange(RuntimeFeature.IsDynamicCodeSupported ? CheckConstructor() : []);
        var library = shape.Type;
        while (library is not null && Declarations.IsOfApplication(library))
        {
            library = library.BaseType;
        }

        if (!AreAllPublic(shape, library))
        {
            Findings.Add($"{shape.Spelling} inherits private fields from {library!.Name}; {Loss.AddConverter} for {shape.Spelling}");
        }
    }

    public List<string> Findings { get; } = [];

    /// <summary>The members whose types must follow the rule too.</summary>
    public List<(string Name, Type Type)> Stored { get; } = [];

    /// <summary>Whether JSON can set each field of a type of .NET and its bases, to which nobody can add an attribute.</summary>
    /// <param name="shape">That type, or a subclass.</param>
    /// <param name="library">That type.</param>
    public static bool AreAllPublic(Shape shape, Type? library) =>
        library is null
        || (
            Array.TrueForAll(Declarations.OwnFieldsOf(library), field =>
                shape.Info!.Properties.Any(one =>
                    MemberFinder.IsSettable(one) && Declarations.IsNamedAfter(field, MemberFinder.SourceNameOf(one))
                )
            ) && AreAllPublic(shape, library.BaseType)
        );

    /// <summary>Whether a member of a contract is a declared member, or overrides it.</summary>
    private static bool StandsFor(ICustomAttributeProvider? member, MemberInfo declared) =>
        (member, declared) switch
        {
            (FieldInfo field, FieldInfo) => field.HasSameMetadataDefinitionAs(declared),
            (PropertyInfo { GetMethod: { } getter }, PropertyInfo { GetMethod: { } other }) => getter
                .GetBaseDefinition()
                .HasSameMetadataDefinitionAs(other.GetBaseDefinition()),
            _ => false,
        };

    private void Store(JsonPropertyInfo property, Type type)
    {
        // The author of a converter answers for its type.
        if (property.CustomConverter is null && !property.IsExtensionData)
        {
            Stored.Add((MemberFinder.SourceNameOf(property), type));
        }
    }

    /// <summary>Whether JSON has the field itself or its auto-property, or an override of that is ignored.</summary>
    private bool IsMember(FieldInfo field)
    {
        var declared = Declarations.DeclarationOf(field)!;
        var property = _shape.Info!.Properties.FirstOrDefault(one => StandsFor(one.AttributeProvider, declared));
        if (property?.Get is null)
        {
            return Declarations.IsIgnored(property?.AttributeProvider as MemberInfo);
        }

        Store(property, property.PropertyType);

        // A constructor can make a view once, as in Lines = _lines.AsReadOnly(). The property then stands for both fields.
        if (declared is FieldInfo || MemberFinder.IsSettable(property) || !_shape.Of(property.PropertyType).HasItems)
        {
            _unpaired.Remove(property);
        }

        return true;
    }

    /// <summary>A getter alone stands for a field only if it has the field's type, or is a collection of the same items.</summary>
    private bool IsNamedAfterProperty(FieldInfo field)
    {
        var property = _unpaired.Find(one =>
            !Declarations.IsBacking(field)
            && IsNamedAfter(field, one)
            && (MemberFinder.IsSettable(one) || MemberFinder.Fits(_shape, field, one))
        );
        if (property is null)
        {
            return false;
        }

        _unpaired.Remove(property);
        Store(property, property.PropertyType);
        if (property.CustomConverter is null && !property.IsExtensionData && field.FieldType != property.PropertyType)
        {
            Stored.Add((Declarations.NameOf(field), field.FieldType));
        }

        return true;
    }

    /// <summary>F# names the field of a property <c>Name@</c>, and an anonymous type names it like the property.</summary>
    private static bool IsNamedAfter(FieldInfo field, JsonPropertyInfo property) =>
        Declarations.IsNamedAfter(field, MemberFinder.SourceNameOf(property))
        || Declarations.NameOf(field).TrimEnd('@') == MemberFinder.SourceNameOf(property);

    /// <summary>Finds the fields that need a constructor which the reader cannot call.</summary>
    private IEnumerable<string> CheckConstructor()
    {
        var (type, construction) = (_shape.Type, _shape.Construction);
        var converter = $"If you cannot edit the class, {Loss.AddConverter} for {_shape.Spelling}";
        var skipsArguments =
            (construction.Constructor is null || construction.IsBlankStruct)
            && Array.Exists(Declarations.OwnConstructorsOf(type), static one => one.GetParameters().Length > 0);
        foreach (var field in Declarations.FieldsOf(type))
        {
            var member = Array.Find(_shape.Members, one => one.Field == field);
            var isIgnored = Declarations.IsIgnored(Declarations.DeclarationOf(field)) || member is { IsOneWay: true };
            if (
                isIgnored
                && field is { IsInitOnly: true, FieldType.IsPrimitive: true }
                && skipsArguments
                && Declarations.HasOwnHashCode(type)
            )
            {
                yield return $"{Declarations.PathOf(field)} may be its hash code, which no constructor would compute; compute it in GetHashCode. {converter}";
            }
            else if (
                construction.IsBlankClass
                && (isIgnored ? !IsNullable(field) : IsView(field) || Comparers.CanHave(_shape.Of(field.FieldType)))
            )
            {
                yield return $"{Declarations.PathOf(field)} needs its initial value, and no constructor takes only stored members; "
                    + string.Concat(RetypeParameters(member).Take(1))
                    + $"give {_shape.Name} one without parameters, which can be private"
                    + (IsView(field) ? ", and must make the same view" : "")
                    + $". {converter}";
            }
        }

        IEnumerable<string> RetypeParameters(Member? member) =>
            from constructor in Declarations.OwnConstructorsOf(type)
            from parameter in constructor.GetParameters()
            where
                member is not null
                && Declarations.IsNamedAfter(member.SourceName, parameter.Name ?? "")
                && !member.Type.IsAssignableTo(parameter.ParameterType)
            select $"declare the parameter {parameter.Name} as {Declarations.SpellingOf(member!.Type)}, or ";
    }

    private bool IsView(FieldInfo field) => StoredViews.Find(_shape, field) is not null;

    private static bool IsNullable(FieldInfo field) => new NullabilityInfoContext().Create(field).ReadState == NullabilityState.Nullable;

    private string Explain(FieldInfo field)
    {
        var name = Declarations.NameOf(field);
        var problem = $"{field.DeclaringType!.Name.Split('`')[0]}.{name} is not stored";
        if (Declarations.IsEvent(field))
        {
            return $"{problem}; mark the event with [field: JsonIgnore]";
        }

        if (field.DeclaringType.Assembly != _shape.Type.Assembly)
        {
            problem = $"{problem} in a {_shape.Spelling}";
        }

        var converter = $"If you cannot edit the class, {Loss.AddConverter} for {_shape.Spelling}";
        if (_shape.Of(field.FieldType) is { Info: null, ContractFailure: null } type && _unpaired.Exists(one => IsNamedAfter(field, one)))
        {
            return $"{problem}; list {type.Spelling} with [JsonSerializable] in the JsonSerializerContext";
        }

        var mark = field.Name is ['<', .., '>', 'P'] ? $"declare it as a field called {name}, and mark that" : "mark it";
        if (Declarations.IsTool(field.FieldType) && field.FieldType != typeof(object))
        {
            return $"{problem}; {mark} with [JsonIgnore]. {converter}";
        }

        var views = _unpaired.FindAll(one =>
            one.AttributeProvider is PropertyInfo { GetMethod: var getter }
            && !Declarations.IsGenerated(getter)
            && !MemberFinder.IsSettable(one)
            && MemberFinder.Fits(_shape, field, one)
        );
        var ifShown = views.Select(static one =>
            $"If {MemberFinder.SourceNameOf(one)} returns it, also give it [JsonPropertyName(\"{one.Name}\")], and mark {MemberFinder.SourceNameOf(one)} with [JsonIgnore]. "
        );
        var isTaken = _shape.Info!.Properties.Any(one => one.Name.Equals(name, StringComparison.OrdinalIgnoreCase));
        var include = isTaken ? $"[JsonInclude, JsonPropertyName(\"{field.DeclaringType.Name}.{name}\")]" : "[JsonInclude]";
        var initial =
            RuntimeFeature.IsDynamicCodeSupported && _shape.Construction.IsBlankClass && !IsNullable(field)
                ? $"For JSON that lacks it, also give {_shape.Name} a constructor without parameters, which can be private. "
                : "";
        return $"{problem}; {mark} with {include}, {OrIgnore}. {string.Concat(ifShown)}{initial}{converter}";
    }
}
