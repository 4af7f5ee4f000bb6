using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Wetware.Client.Serialization.Snapshots;

/// <summary>
/// Rewrites the snapshot of another build. It finds the member for each stored value, and moves a shared object out of a member that this
/// build has dropped.
/// </summary>
/// <remarks>
/// A value without a member is reported. The snapshot is refused if a new member of the same object could hold it, because that member
/// would stay empty: after <c>{"_cents":595}</c>, a build with <c>_balance</c> would go on with 0.
/// </remarks>
/// <param name="enums">The enums of the other build.</param>
/// <param name="options">The options that will read the result.</param>
/// <param name="hasComputed">Whether the JSON has the computed properties too, as it does below cluster level 9.</param>
internal sealed class SnapshotMigration(EnumNames enums, JsonSerializerOptions options, bool hasComputed) : Migration(enums)
{
    private readonly Dictionary<string, JsonElement> _definitions = [with(StringComparer.Ordinal)];
    private readonly HashSet<string> _defined = [with(StringComparer.Ordinal)];
    private readonly Dictionary<(Shape, string), string> _unplaced = [];

    /// <summary>The paths of the values that are dropped, with one for each member.</summary>
    public IEnumerable<string> Unplaced => _unplaced.Values;

    /// <exception cref="JsonException">This build would lose or misread a value.</exception>
    public ReadOnlySpan<byte> Rewrite(JsonElement json, Shape root)
    {
        if (options.ReferenceHandler is not null)
        {
            FindDefinitions(json);
        }

        return Run(json, root);
    }

    /// <summary>A shared array keeps its number, unless it has become another collection.</summary>
    protected override void Write(JsonElement json, Shape? shape)
    {
        if (options.Converters is not [SharedArrays, ..] || TextOf(json, SharedArrays.Number) is not { } number)
        {
            base.Write(json, shape);
        }
        else if (shape is not null && (SharedArrays.Converts(shape.Type) || shape.Cases.Parts.Length > 0))
        {
            Output.WriteStartObject();
            Output.WritePropertyName(SharedArrays.Number);
            Output.WriteRawValue(number);
            Output.WritePropertyName(SharedArrays.Values);
            base.Write(json.GetProperty(SharedArrays.Values), shape);
            Output.WriteEndObject();
        }
        else
        {
            base.Write(json.GetProperty(SharedArrays.Values), shape);
        }
    }

    protected override Shape ItemOf(Shape collection) => collection.InSnapshot.Item;

    /// <summary>Writes a shared object at the first place that this build reads, and a reference at each later one.</summary>
    protected override void WriteObject(JsonElement json, Shape declared)
    {
        var id = _definitions.Count > 0 ? TextOf(json, "$ref") ?? TextOf(json, "$id") : null;
        if (id is not null)
        {
            json = _definitions[id];
        }

        if (id is not null && (declared.Type.IsArray || Items.IsImmutable(declared.Type)) && json.TryGetProperty("$values", out var items))
        {
            // A list has become a collection that takes no id.
            Write(items, declared);
        }
        else if (id is null || _defined.Add(id))
        {
            base.WriteObject(json, declared);
        }
        else
        {
            Output.WriteStartObject();
            Output.WriteString("$ref", id);
            Output.WriteEndObject();
        }
    }

    protected override void WriteMembers(JsonElement json, Shape declared)
    {
        if (_definitions.Count > 0 && TextOf(json, "$id") is { } id)
        {
            Output.WriteString("$id", id);
        }

        var shape = WriteType(json, declared);
        if (Narrowing is not null && shape.ExtensionData is not null)
        {
            Narrowing.RequireKeys(shape, json.EnumerateObject().Select(static one => one.Name));
        }

        foreach (var property in json.EnumerateObject())
        {
            var name = property.Name;
            var suffix = name.EndsWith(Comparers.Suffix, StringComparison.Ordinal) ? Comparers.Suffix : "";
            var member = PlaceOf(name[..^suffix.Length], json, shape);
            if (member is not null && suffix.Length > 0)
            {
                WriteProperty(member.Name + suffix, property.Value);
            }
            else if (member is not null)
            {
                // A member without a setter takes the field, and not what the earlier getter has shown of it.
                var takesField = !member.IsAutomatic && member.Role != MemberRole.Settable;
                var value = takesField && json.TryGetProperty(name + SnapshotContracts.FieldSuffix, out var field) ? field : property.Value;
                WriteMember(member.Name, value, shape, member, member.StoredType);
            }
            else if (name.EndsWith(SnapshotContracts.FieldSuffix, StringComparison.Ordinal))
            {
                WriteField(property, json, shape);
            }
            else if (suffix.Length == 0 && name != "$id" && name != declared.Subclasses.Discriminator)
            {
                Drop(property, json, shape);
            }
        }

        if (
            !shape.IsLevel10
            && !hasComputed
            && Array.Find(shape.Stored, one => NeedsValue(shape, one) && Lacks(json, shape, one)) is { } added
        )
        {
            throw new JsonException(
                $"{shape.Name}.{added.SourceName} is new, and would be null; give it a default or an initial value, or make it nullable"
            );
        }
    }

    protected override void WriteFields(JsonElement json, Shape union, CasePart[] fields)
    {
        foreach (var gone in json.EnumerateObject())
        {
            if (union.Cases.Union!.IsMetadata(gone.Name) || FSharpUnion.Find(fields, gone.Name) is not null)
            {
                continue;
            }

            if (Array.Find(fields, one => !Has(json, one.Name)) is { } added)
            {
                throw new JsonException(
                    $"in {union.Name}.{added.Case}, the field {gone.Name} is gone and {added.Name} is new; keep the name {gone.Name}"
                );
            }

            if (!IsEmpty(gone.Value))
            {
                _unplaced.TryAdd((union, gone.Name), $"{Path}.{gone.Name}");
            }
        }

        base.WriteFields(json, union, fields);
    }

    private static bool IsSame(string name, string other) => name.Equals(other, StringComparison.OrdinalIgnoreCase);

    private static bool Has(JsonElement json, string name) => json.EnumerateObject().Any(one => IsSame(one.Name, name));

    /// <summary>The member with a stored name, or else the one whose property or field has that name, as after a getter was added.</summary>
    private static Member? PlaceOf(string name, JsonElement json, Shape shape) =>
        Array.Find(shape.Stored, one => IsSame(name, one.Name))
        ?? Array.Find(shape.Stored, one =>
            one.Field is { } field
            && (
                name == Declarations.NameOf(field)
                || name == Declarations.DeclarationOf(field)?.GetCustomAttribute<JsonPropertyNameAttribute>()?.Name
                || (one.Role == MemberRole.Hidden && Declarations.IsNamedAfter(field, name) && !shape.Declares(name))
            )
            && !Has(json, one.Name)
        );

    private static bool Lacks(JsonElement json, Shape shape, Member member) =>
        !json.EnumerateObject()
            .Any(one => PlaceOf(one.Name.Replace(SnapshotContracts.FieldSuffix, "", StringComparison.Ordinal), json, shape) == member);

    /// <summary>Whether a member would be null against its declaration, for which a message without it is refused too.</summary>
    private static bool NeedsValue(Shape shape, Member member) =>
        member is { Type.IsValueType: false, IsAutomatic: true }
        && member.Property
            is { AssociatedParameter: { IsNullable: false, IsMemberInitializer: false } }
                or { IsRequired: true, IsGetNullable: false }
        && !shape.Behavior.HasInitial(member);

    private static bool IsEmpty(JsonElement json) =>
        json.ValueKind switch
        {
            JsonValueKind.Object => json.EnumerateObject()
                .All(static one => one.NameEquals("$id") || (one.NameEquals("$values") && IsEmpty(one.Value))),
            JsonValueKind.Array => json.GetArrayLength() == 0,
            _ => json.GetRawText() is "null" or "false" or "0" or "\"\"",
        };

    /// <summary>The default of a union or an option is null in JSON, even if it is a struct.</summary>
    private static bool StartsAsNull(Shape owner, Member member) =>
        Declarations.DefaultOf(member.StoredType) is null || owner.Of(member.StoredType) is { IsUnion: true } or { IsOption: true };

    private void FindDefinitions(JsonElement json)
    {
        if (TextOf(json, "$id") is { } id)
        {
            _definitions[id] = json;
        }

        var parts = json.ValueKind switch
        {
            JsonValueKind.Object => json.EnumerateObject().Select(static one => one.Value),
            JsonValueKind.Array => json.EnumerateArray(),
            _ => [],
        };
        foreach (var part in parts)
        {
            FindDefinitions(part);
        }
    }

    /// <summary>Places the field behind a hand-written property. It is lost only if the property has shown something else.</summary>
    private void WriteField(JsonProperty property, JsonElement json, Shape shape)
    {
        var name = property.Name[..^SnapshotContracts.FieldSuffix.Length];
        var member = PlaceOf(name, json, shape);
        var hasView = json.TryGetProperty(name, out var view);
        var shadowed = shape.Behavior.Shadowed;
        if (member is not null && (!hasView || shadowed.Contains(member)))
        {
            var suffix = shadowed.Contains(member) ? SnapshotContracts.FieldSuffix : "";
            WriteMember(member.Name + suffix, property.Value, shape, member, member.Field?.FieldType ?? member.StoredType);
        }
        else if (
            member is null or { IsAutomatic: true } or { Role: MemberRole.Settable }
            && !(hasView && Shows(view, property.Value))
            && !shape.Ignores(name)
        )
        {
            Drop(property, json, shape);
        }

        static bool Shows(JsonElement view, JsonElement field) => TextOf(field, "$ref") is not null || JsonElement.DeepEquals(view, field);
    }

    private void Drop(JsonProperty gone, JsonElement json, Shape shape)
    {
        var known = Array.Find(shape.Members, one => IsSame(gone.Name, one.Name));
        if (shape.Ignores(gone.Name))
        {
            if (
                !shape.IsLevel10
                && !shape.HasIgnored(gone.Name)
                && !IsEmpty(gone.Value)
                && Array.Find(shape.Stored, IsLeftEmpty) is { } empty
            )
            {
                throw new Rename(shape, gone.Name, empty).ToException();
            }

            // Extension data takes it.
            if (shape.ExtensionData is not null)
            {
                WriteProperty(gone.Name, gone.Value);
            }

            return;
        }

        // Release 0.8 has stored some fields beside their properties.
        if (Array.Exists(shape.Stored, one => one.Field?.Name == gone.Name) || (known is not null && hasComputed))
        {
            return;
        }

        var isEmpty = IsEmpty(gone.Value);
        if (!isEmpty && known is null)
        {
            RefuseBaseClass(gone.Name, shape);
        }

        // A getter of that name may show a part of a new private field, as Items => _helper.Items does.
        var added = Array.Find(shape.Stored, member =>
            member.Role != MemberRole.Filled
            && Lacks(json, shape, member)
            && (
                CanHold(shape.Of(member.StoredType), gone.Value)
                || (known is not null && (member.IsIncluded || member.Role == MemberRole.Hidden))
            )
        );
        if (added is not null && !isEmpty)
        {
            throw new Rename(shape, gone.Name, added).ToException();
        }

        // An empty value is data too if a new member starts with something else, as with null in the place of 0 or of an empty list.
        var startsOtherwise =
            added is not null
            && (shape.Behavior.HasInitial(added) || (gone.Value.ValueKind != JsonValueKind.Null && StartsAsNull(shape, added)));
        if (!isEmpty || startsOtherwise)
        {
            _unplaced.TryAdd((shape, gone.Name), $"{Path}.{gone.Name}");
        }

        // Extension data is unknown by design, so it counts only beside a new member that is neither nullable nor has a default.
        bool IsLeftEmpty(Member member) =>
            member is { IsAutomatic: true, Property: { IsGetNullable: false, IsExtensionData: false } }
            && Lacks(json, shape, member)
            && shape.Of(member.StoredType) is var type
            && shape.Construction.ParameterOf(member) is not { HasDefaultValue: true }
            && (!shape.Behavior.HasInitial(member) || type.TextOf(shape.Behavior.InitialOf(member)) is "\"\"" or "[]" or "{}")
            && CanHold(type, gone.Value);
    }

    private void RefuseBaseClass(string gone, Shape shape)
    {
        // No member holds the state itself. A machine that names a base class as its state has dropped the rest.
        var isRoot = Output.CurrentDepth == 1;
        if (!isRoot && Array.Find(shape.Derived, one => shape.Of(one.DerivedType).Declares(gone)).DerivedType is { } subclass)
        {
            throw new JsonException(
                $"an object with {subclass.Name}.{gone} would be read as a {shape.Name}; keep the member that has held it as a {subclass.Name}"
            );
        }
    }

    private bool CanHold(Shape shape, JsonElement json) =>
        shape.Kind == ShapeKind.Leaf || _definitions.Count == 0 || (shape.IsUnion && json.ValueKind != JsonValueKind.Object)
            ? Declarations.Try(() => json.Deserialize(options.GetTypeInfo(Items.StoredSurrogateOf(shape) ?? shape.Type))) is not null
            : json.ValueKind is JsonValueKind.Object or JsonValueKind.Array;
}
