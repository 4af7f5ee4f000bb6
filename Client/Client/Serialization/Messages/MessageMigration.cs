using System.Text.Json;

namespace Wetware.Client.Serialization.Messages;

/// <summary>Rewrites a message of another build or program. It also drops the metadata that a class with subclasses does not take.</summary>
/// <param name="enums">The enums of the other build.</param>
/// <param name="keepsMetadata">Whether the names of subclasses, other metadata, unions and options stay as they are, as in release 0.8.</param>
internal sealed class MessageMigration(EnumNames enums, bool keepsMetadata) : Migration(enums)
{
    protected override bool SkipsCases => keepsMetadata;

    /// <exception cref="JsonException">This build would misread a value.</exception>
    public static ReadOnlySpan<byte> Rewrite(ReadOnlySpan<byte> json, Shape root, EnumNames enums, bool keepsMetadata = false)
    {
        var options = new JsonDocumentOptions
        {
            MaxDepth = root.Info!.Options.MaxDepth,
            AllowTrailingCommas = true,
            CommentHandling = JsonCommentHandling.Skip,
        };
        using var document = JsonDocument.Parse(json.ToArray(), options);
        return new MessageMigration(enums, keepsMetadata).Run(document.RootElement, root);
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
                WriteMember(property.Name, property.Value, shape, member, member.Type);
            }
            else if (!rewritesMetadata || !(property.Name.StartsWith('$') || property.NameEquals(declared.Subclasses.Discriminator)))
            {
                WriteProperty(property.Name, property.Value);
            }
        }
    }

    private static Shape ExactTypeOf(JsonElement json, Shape declared)
    {
        var name = TextOf(json, declared.Subclasses.Discriminator);
        return declared.Of(Array.Find(declared.Derived, one => $"{one.TypeDiscriminator}" == name).DerivedType ?? declared.Type);
    }
}
