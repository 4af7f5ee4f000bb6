using System.Text.Json;
using System.Text.Json.Serialization;

namespace Wetware.Client.Serialization.Messages;

/// <summary>Rewrites a message of another build or program. It also drops the metadata that a class with subclasses does not take.</summary>
/// <param name="enums">The enums of the other build.</param>
/// <param name="keepsMetadata">Whether the names of subclasses, other metadata, unions and options stay as they are, as in release 0.8.</param>
internal class MessageMigration(EnumNames enums, bool keepsMetadata) : Migration(enums)
{
    protected override bool SkipsCases => keepsMetadata;

    /// <exception cref="JsonException">This build would misread a value.</exception>
    public static ReadOnlySpan<byte> Rewrite(ReadOnlySpan<byte> json, Shape root, EnumNames enums, bool keepsMetadata = false) =>
        new MessageMigration(enums, keepsMetadata).Rewrite(json, root);

    /// <summary>Whether the value of a member is left out.</summary>
    protected virtual bool Drops(Shape owner, Member member, JsonElement value) => false;

    protected ReadOnlySpan<byte> Rewrite(ReadOnlySpan<byte> json, Shape root)
    {
        var options = new JsonDocumentOptions
        {
            MaxDepth = root.Info!.Options.MaxDepth,
            AllowTrailingCommas = true,
            CommentHandling = JsonCommentHandling.Skip,
        };
        using var document = JsonDocument.Parse(json.ToArray(), options);
        return Run(document.RootElement, root);
    }

    /// <summary>Newtonsoft.Json names a type with its assembly.</summary>
    protected override bool IsForeign(string name) => name.Contains(',', StringComparison.Ordinal);

    protected override void WriteMembers(JsonElement json, Shape declared)
    {
        var rewritesMetadata = declared.Derived.Length > 0 && !keepsMetadata;
        var shape = rewritesMetadata ? WriteType(json, declared) : ExactTypeOf(json, declared);
        foreach (var property in json.EnumerateObject())
        {
            if (Array.Find(shape.Sent, one => property.Name.Equals(one.Name, StringComparison.OrdinalIgnoreCase)) is { } member)
            {
                if (!Drops(shape, member, property.Value))
                {
                    WriteMember(property.Name, property.Value, shape, member, member.Type);
                }
            }
            else if (!rewritesMetadata || !(property.Name.StartsWith('$') || property.NameEquals(declared.Subclasses.Discriminator)))
            {
                WriteProperty(property.Name, property.Value);
            }
        }

        foreach (var member in Enums.TranslatesOmitted ? shape.Sent : [])
        {
            if (
                OmitsZero(shape, member)
                && !json.EnumerateObject().Any(one => one.Name.Equals(member.Name, StringComparison.OrdinalIgnoreCase))
                && Enums.Translate(member.Type, 0) is not 0 and var number
            )
            {
                Output.WriteNumber(member.Name, number);
            }
        }
    }

    /// <summary>Whether a member is an enum that JSON lacks if it is zero. One with another initial value is always written.</summary>
    private static bool OmitsZero(Shape owner, Member member) =>
        !owner.Type.IsAbstract
        && member is { Type.IsEnum: true, IsOneWay: false, Property: { } property }
        && (property.CustomConverter is null || EnumNames.TakesNames(property.CustomConverter))
        && Declarations.DefaultOf(member.Type) is { } zero
        && (
            property.ShouldSerialize is { } should
                ? !should(Declarations.Blank(owner.Type), zero)
                : property.Options.DefaultIgnoreCondition == JsonIgnoreCondition.WhenWritingDefault
        )
        && zero.Equals(owner.Behavior.InitialOf(member) ?? zero);

    private static Shape ExactTypeOf(JsonElement json, Shape declared)
    {
        var name = TextOf(json, declared.Subclasses.Discriminator);
        return declared.Of(Array.Find(declared.Derived, one => $"{one.TypeDiscriminator}" == name).DerivedType ?? declared.Type);
    }
}
