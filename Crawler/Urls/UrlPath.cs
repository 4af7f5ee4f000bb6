using System.Text;
using Wetware.Core;

namespace Wetware.Crawler.Urls;

/// <summary>Builds the paths of URLs (WHATWG URL, section 4.4, path state).</summary>
internal static class UrlPath
{
    /// <summary>Appends segments to a serialized path, and resolves their dot segments.</summary>
    public static string Append(ReadOnlySpan<char> start, ReadOnlySpan<char> segments, bool isFile)
    {
        Invariant.Check(start is [] or ['/', ..]);
        if (
            !isFile
            && segments is not ['.', ..]
            && !segments.Contains('%')
            && segments.IndexOf("/.") < 0
            && !segments.ContainsAnyExcept(Percent.Path)
        )
        {
            return string.Concat(start, "/", segments);
        }

        var path = new StringBuilder(start.Length + segments.Length + 1).Append(start);
        foreach (var range in segments.Split('/'))
        {
            var segment = segments[range];
            var dots = Dots(segment);
            if (dots == 2 && !(isFile && path.Length == 3 && IsDrive(path.ToString(1, 2))))
            {
                var end = path.Length - 1;
                while (end > 0 && path[end] != '/')
                {
                    end--;
                }

                path.Length = Math.Max(end, 0);
            }

            if (dots is 1 or 2)
            {
                path.Append(range.End.Value == segments.Length ? "/" : "");
            }
            else
            {
                var isDrive = isFile && path.Length == 0 && IsDrive(segment);
                path.Append('/').Append(isDrive ? $"{segment[0]}:" : Percent.Encode(segment, Percent.Path));
            }
        }

        return path.ToString();
    }

    /// <summary>A path without its last segment.</summary>
    public static ReadOnlySpan<char> Folder(string path) => path.AsSpan(0, Math.Max(path.LastIndexOf('/'), 0));

    /// <summary>Whether the first segment is a Windows drive letter.</summary>
    public static bool IsDrive(ReadOnlySpan<char> segments) =>
        segments is [_, ':' or '|'] or [_, ':' or '|', '/', ..] && char.IsAsciiLetter(segments[0]);

    /// <summary>The number of dots, escaped or not; 0 if the segment contains anything else.</summary>
    private static int Dots(ReadOnlySpan<char> segment)
    {
        var dots = 0;
        for (; segment is ['.', ..] or ['%', '2', 'e' or 'E', ..]; dots++)
        {
            segment = segment[(segment[0] == '.' ? 1 : 3)..];
        }

        return segment.IsEmpty ? dots : 0;
    }
}
