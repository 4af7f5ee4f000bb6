using System.Reflection;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Wetware.Client.Serialization;

/// <summary>A property or a field of an application's type.</summary>
/// <param name="Name">Its name in JSON.</param>
/// <param name="SourceName">Its name in C#.</param>
/// <param name="Type">Its declared type.</param>
/// <param name="Role">How it is read.</param>
internal sealed record Member(string Name, string SourceName, Type Type, MemberRole Role)
{
    /// <summary>Its unchanged contract; null for a hidden field.</summary>
    public JsonPropertyInfo? Property { get; init; }

    /// <summary>The field that holds its value; null if none is known.</summary>
    public FieldInfo? Field { get; init; }

    public MethodInfo? Getter => (Property?.AttributeProvider as PropertyInfo)?.GetMethod;

    public MethodInfo? Setter => (Property?.AttributeProvider as PropertyInfo)?.SetMethod;

    /// <summary>Whether it is a field or an auto-property, so that no code of the application runs when it is used.</summary>
    public bool IsAutomatic { get; init; }

    /// <summary>Whether JSON has it only because of <c>[JsonInclude]</c>.</summary>
    public bool IsIncluded => Property?.AttributeProvider is FieldInfo { IsPublic: false } or PropertyInfo { GetMethod.IsPublic: false };

    public bool HasConverter => Property?.CustomConverter is not null;

    /// <summary>Whether the application has said that a message does not write it, or does not read it.</summary>
    public bool IsOneWay { get; init; }

    /// <summary>Whether it is the reading that is skipped.</summary>
    public bool IsUnread { get; init; }

    /// <summary>
    /// Like <see cref="IsOneWay"/>, as release 0.9 has judged it: by the attribute of the member or of what it overrides, and not by that
    /// of its class. That decides the digests, and the bytes of cluster level 10.
    /// </summary>
    public bool WasOneWay { get; init; }

    /// <summary>Whether a message may leave it out if it is null or zero.</summary>
    public bool IsOmittedIfEmpty =>
        Property is { ShouldSerialize: not null } or { Options.DefaultIgnoreCondition: not JsonIgnoreCondition.Never };

    /// <summary>Whether its contract comes from reflection, and not from a generated context.</summary>
    public bool IsReflected { get; init; }

    /// <summary>Whether a hand-written getter stands for its field, which the reader sets.</summary>
    public bool HasOwnGetter => this is { Role: MemberRole.Backed, IsAutomatic: false };

    /// <summary>The type in which a snapshot stores it.</summary>
    public Type StoredType => IsStoredAsField ? Field!.FieldType : Type;

    private bool IsStoredAsField => Role == MemberRole.Backed && !HasConverter && (!IsAutomatic || !Declarations.IsBacking(Field!));

    /// <summary>Returns the plain way to set it; null if it has none.</summary>
    public Action<object, object?>? FindSetter() =>
        this switch
        {
            // For other members, a generated context has a setter that throws.
            { Property: { Set: { } set, AssociatedParameter: null }, Setter: null or { IsPublic: true } } => set,
            { IsReflected: true, Property.Set: { } set } => set,
            { IsAutomatic: true, Field: { } own } => own.SetValue,
            { Setter: { } setter } => (owner, value) => setter.Invoke(owner, BindingFlags.DoNotWrapExceptions, null, [value], null),
            { Field: { } backing } => backing.SetValue,
            _ => null,
        };

    public object? Get(object owner) => Property is null ? Field!.GetValue(owner) : Property.Get!(owner);

    /// <summary>Returns the value that a snapshot stores under its name. For <c>Lines =&gt; _lines.AsReadOnly()</c>, that is the list.</summary>
    public object? GetStored(object owner) => IsStoredAsField ? Field!.GetValue(owner) : Get(owner);

    /// <summary>Returns the collection that its getter returns or wraps each time; null if it computes a new one.</summary>
    public object? GetKept(object owner)
    {
        return Read() is { } items && ReferenceEquals(items, Read()) ? items : null;

        object? Read() => Declarations.Try(() => Items.Unwrap(Get(owner)));
    }
}
