using System.Buffers;

namespace Wetware.Crawler.Pages;

/// <summary>Reads the lists and parameters in HTTP headers (RFC 9110, section 5.6), and tolerates their mistakes.</summary>
internal static class HeaderText
{
    private static readonly SearchValues<char> Token = SearchValues.Create(
        "!#$%&'*+-.^_`|~0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz"
    );

    public static bool IsToken(ReadOnlySpan<char> text) => !text.IsEmpty && !text.ContainsAnyExcept(Token);

    /// <summary>Takes the text up to the next separator that is not in quotes.</summary>
    public static ReadOnlySpan<char> Next(scoped ref ReadOnlySpan<char> text, char separator)
    {
        var at = 0;
        for (var isQuoted = false; at < text.Length && (isQuoted || text[at] != separator); at++)
        {
            isQuoted ^= text[at] == '"';
            at += isQuoted && text[at] == '\\' && at + 1 < text.Length ? 1 : 0;
        }

        var item = text[..at].Trim(" \t");
        text = text[Math.Min(at + 1, text.Length)..];
        return item;
    }

    /// <summary>The first value of a name in "a=1; b=2", without quotes; null if there is none.</summary>
    public static string? Parameter(ReadOnlySpan<char> parameters, string name)
    {
        while (!parameters.IsEmpty)
        {
            var value = Next(ref parameters, ';');
            if (Next(ref value, '=').Equals(name, StringComparison.OrdinalIgnoreCase))
            {
                return value.Trim(" \t\"").ToString();
            }
        }

        return null;
    }
}
