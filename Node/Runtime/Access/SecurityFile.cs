using System.Text;
using Wetware.Core;

namespace Wetware.Host.Access;

/// <summary>The file <c>security</c> of a data folder: the lines of its record, the namespace, and a checksum of both.</summary>
/// <param name="Record">The security options.</param>
/// <param name="Namespace">The cluster's name, without which the signatures in the folder cannot be verified.</param>
internal sealed record SecurityFile(SecurityRecord Record, string Namespace)
{
    /// <summary>The advice in the error message for a damaged file.</summary>
    public const string Advice =
        "delete it, and start the node with all its security options (--secret-file, --authority, --allow, --policy) to record them again (options SecretFile, Authority, Allow, PolicyFile)";

    private const string NamespacePrefix = "namespace ";
    private const string ChecksumPrefix = "checksum ";

    /// <summary>Parses the content; null if it is damaged.</summary>
    public static SecurityFile? Parse(ReadOnlySpan<byte> bytes)
    {
        var text = Encoding.UTF8.GetString(bytes);
        var name = text.IndexOf('\n' + NamespacePrefix, StringComparison.Ordinal);
        var end = text.LastIndexOf('\n' + ChecksumPrefix, StringComparison.Ordinal);
        return name >= 0 && end > name && text == Seal(text[..(end + 1)])
            ? new(SecurityRecord.Parse(text[..name]), text[(name + 1 + NamespacePrefix.Length)..end])
            : null;
    }

    public string ToText() => Seal($"{Record.ToText()}{NamespacePrefix}{Namespace}\n");

    private static string Seal(string lines) =>
        FormattableString.Invariant($"{lines}{ChecksumPrefix}{Crc32C.Of(Encoding.UTF8.GetBytes(lines)):x8}\n");
}
