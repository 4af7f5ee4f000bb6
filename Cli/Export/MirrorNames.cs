using System.Security.Cryptography;
using System.Text;
using Wetware.Core.Files;
using Wetware.Crawler;

namespace Wetware.Cli.Export;

/// <summary>
/// Names the files of a mirror: HOST/PATH. The site controls its URLs, so names are sanitized. No name leaves the folder, is hidden, names
/// a device or collides with another, even on a disk that ignores case.
/// </summary>
internal sealed class MirrorNames
{
    /// <summary>
    /// The maximum length in bytes of a file name without its hash suffix. The next constant limits the path of the file's folder. Common
    /// file systems allow 255 bytes for a name and 1,024 for a path.
    /// </summary>
    private const int NameBytesMax = 150;
    private const int FoldersBytesMax = 500;
    private const int ExtensionCharactersMax = 8;

    /// <summary>For each path that has been assigned, the hash of the URL that owns the file; empty for a folder.</summary>
    private readonly Dictionary<string, string> _owners = [with(StringComparer.OrdinalIgnoreCase)];

    /// <summary>
    /// The relative path of a URL's file in the mirror, with forward slashes. If two URLs would get the same name, a hash of the URL is
    /// added.
    /// </summary>
    public string NameOf(CanonicalUrl url, string mediaType)
    {
        var segments = url.Path.ToString().Split('/')[1..].Select(Uri.UnescapeDataString).ToList();
        var name = segments[^1];
        segments.RemoveAt(segments.Count - 1);
        var path = Safe(url.Authority);
        foreach (var segment in segments.Where(static one => one.Length > 0).Select(Safe))
        {
            if (Encoding.UTF8.GetByteCount(path) < FoldersBytesMax)
            {
                path = _owners.GetValueOrDefault($"{path}/{segment}", "") == "" ? $"{path}/{segment}" : $"{path}/{segment}@folder";
                _owners[path] = "";
            }
        }

        name = name.Length == 0 ? "index" : name;
        var extension =
            Path.GetExtension(name) is { Length: > 1 and <= ExtensionCharactersMax } end && end[1..].All(char.IsAsciiLetterOrDigit)
                ? end
                : "";
        var added = ExtensionFor(mediaType, extension.ToLowerInvariant());
        var stem = $"{path}/{Safe(added is not null ? name : name[..^extension.Length])}";
        extension = added ?? extension;
        var hash = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(url.Text)), 0, 8);
        var isFree = url.PathAndQuery.Length == url.Path.Length && _owners.GetValueOrDefault(stem + extension, hash) == hash;
        path = isFree ? stem + extension : $"{stem}@{hash}{extension}";
        _owners[path] = hash;
        return path;
    }

    /// <summary>
    /// The extension to append for a media type; null if none is needed. For a file on disk, only the extension tells a browser the type.
    /// </summary>
    private static string? ExtensionFor(string mediaType, string extension) =>
        (mediaType, extension) switch
        {
            ("text/html", not (".html" or ".htm")) => ".html",
            ("application/xhtml+xml", not ".xhtml") => ".xhtml",
            ("text/css", not ".css") => ".css",
            ("image/svg+xml", not ".svg") => ".svg",
            ("text/javascript" or "application/javascript", not (".js" or ".mjs")) => ".js",
            ("application/pdf", not ".pdf") => ".pdf",
            _ => null,
        };

    /// <summary>
    /// Reduces a name to letters, digits and harmless punctuation. The result never contains "@", which is reserved for the suffixes that
    /// this class adds.
    /// </summary>
    private static string Safe(string name)
    {
        var (safe, bytes) = (new StringBuilder(), 0);
        foreach (var rune in name.EnumerateRunes().TakeWhile(rune => (bytes += rune.Utf8SequenceLength) <= NameBytesMax))
        {
            var isInner = safe.Length > 0 && rune.Value is '.' or '-' or ' ' or '+' or ',' or '(' or ')' or '=';
            safe.Append(Rune.IsLetterOrDigit(rune) || isInner ? rune.ToString() : "_");
        }

        name = safe.ToString();
        name = name is [] or [.., '.' or ' '] ? name + "_" : name;
        return WindowsNames.IsDevice(name) ? "_" + name : name;
    }
}
