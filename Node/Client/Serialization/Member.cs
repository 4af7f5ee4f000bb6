using System.Collections;
using System.Reflection;
using System.Text.Json.Serialization.Metadata;

namespace Wetware.Client.Serialization;

/// <summary>A property or a field of an application's type.</summary>
/// <param name="name">Its name in JSON.</param>
/// <param name="sourceName">Its name in C#.</param>
/// <param name="type">Its declared type.</param>
/// <param name="role">How it is read.</param>
internal sealed class Member(string name, string sourceName, Type type, MemberRole role)
{
    public string Name => name;

    public string SourceName => sourceName;

    public Type Type => type;

    public MemberRole Role => role;

    /// <summary>Its unchanged contract; null for a hidden field.</summary>
    public JsonPropertyInfo? Property { get; init; }

    /// <summary>The field that holds its value; null if none is known.</summary>
    public FieldInfo? Field { get; init; }

    public MethodInfo? Setter => (Property?.AttributeProvider as PropertyInfo)?.SetMethod;

    /// <summary>Whether it is a field or an auto-property, so that no code of the application runs when it is used.</summary>
    public bool IsAutomatic { get; init; }

    public bool HasConverter => Property?.CustomConverter is not null;

    /// <summary>The type in which a snapshot stores it.</summary>
    public Type StoredType => IsStoredAsField ? Field!.FieldType : type;

    public bool IsNamedAsCache =>
        sourceName.Contains("cache", StringComparison.OrdinalIgnoreCase) || sourceName.Contains("lazy", StringComparison.OrdinalIgnoreCase);

    /// <summary>Whether a hidden field is data for certain. A cache is assigned after the constructor, or is a dictionary.</summary>
    public bool IsSurelyData => !IsNamedAsCache && (Field!.IsInitOnly || Field.Name[0] == '<') && !type.IsAssignableTo(typeof(IDictionary));

    private bool IsStoredAsField => role == MemberRole.Backed && !HasConverter && (!IsAutomatic || !Declarations.IsBacking(Field!));

    /// <summary>Returns the plain way to set it; null if it has none.</summary>
    public Action<object, object?>? FindSetter() =>
        this switch
        {
            // For other members, a generated context has a setter that throws.
            { Property: { Set: { } set, AssociatedParameter: null }, Setter: null or { IsPublic: true } } => set,
            { Setter: { } setter } => (owner, value) => setter.Invoke(owner, BindingFlags.DoNotWrapExceptions, null, [value], null),
            { Field: { } backing } => backing.SetValue,
            _ => null,
        };

    public object? Get(object owner) => Property is null ? Field!.GetValue(owner) : Property.Get!(owner);

    /// <summary>Returns the value that a snapshot stores. For <c>Lines =&gt; _lines.AsReadOnly()</c>, that is the list.</summary>
    public object? GetStored(object owner) => IsStoredAsField ? Field!.GetValue(owner) : Get(owner);
}
