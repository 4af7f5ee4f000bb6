using System.Text.Json;

namespace Wetware.Client.Serialization.Messages;

/// <summary>Rewrites a message of another build or program. It also drops the metadata that a class with subclasses does not take.</summary>
internal sealed class MessageMigration(EnumNames enums) : Migration(enums)
{
    /// <exception cref="JsonException">This build would misread a value.</exception>
    public static ReadOnlySpan<byte> Rewrite(ReadOnlySpan<byte> json, Shape root, EnumNames enums)
    {
        var options = new JsonDocumentOptions
        {
            MaxDepth = root.Info!.Options.MaxDepth,
            AllowTrailingCommas = true,
            CommentHandling = JsonCommentHandling.Skip,
        };
        using var document = JsonDocument.Parse(json.ToArray(), options);
        return new MessageMigration(enums).Run(document.RootElement, root);
    }

    /// <summary>Newtonsoft.Json names a type with its assembly.</summary>
    protected override bool IsForeign(string name) => name.Contains(',', StringComparison.Ordinal);

    protected override void WriteMembers(JsonElement json, Shape declared)
    {
        var isPolymorphic = declared.Derived.Length > 0;
        var shape = isPolymorphic ? WriteType(json, declared) : declared;
        foreach (var property in json.EnumerateObject())
        {
            if (Array.Find(shape.Sent, one => property.Name.Equals(one.Name, StringComparison.OrdinalIgnoreCase)) is { } member)
            {
                WriteMember(property.Name, property.Value, shape, member, member.Type);
            }
            else if (!isPolymorphic || !(property.Name.StartsWith('$') || property.NameEquals(declared.Subclasses.Discriminator)))
            {
                WriteProperty(property.Name, property.Value);
            }
        }
    }
}
