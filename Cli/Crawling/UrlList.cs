using System.CommandLine;
using System.Runtime.CompilerServices;
using Wetware.Cli.ConsoleIO;
using Wetware.Core;
using Wetware.Crawler;
using Wetware.Protocol.Crawls;

namespace Wetware.Cli.Crawling;

/// <summary>Reads start URLs, one in each line. Empty lines and those that start with '#' are skipped.</summary>
internal static class UrlList
{
    /// <summary>Opens the file of an option; "-" is standard input.</summary>
    public static TextReader Open(Option option, string path)
    {
        try
        {
            return path == "-" ? new StreamReader(StandardInput.Open()) : new StreamReader(path);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new WetwareOptionsException($"{option.Name} {path}: {failure.Message}");
        }
    }

    public static async IAsyncEnumerable<CrawlSeed> ReadAsync(
        TextReader lines,
        string path,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        // A read from a terminal does not end when it is cancelled.
        for (
            var number = 1L;
            await lines.ReadLineAsync(cancellationToken).AsTask().WaitAsync(cancellationToken).ConfigureAwait(false) is { } line;
            number++
        )
        {
            if (line.Trim() is [not '#', ..] text)
            {
                yield return CanonicalUrl.TryParse(text, out var url)
                    ? new CrawlSeed(url.Text)
                    : throw new WetwareOptionsException(
                        $"line {number} of {(path == "-" ? "the input" : path)} is not an http or https URL{Hint(text)}"
                    );
            }
        }
    }

    /// <summary>Names the limit if a text can have been refused for its length. An escaped character takes up to nine.</summary>
    public static string Hint(string text) =>
        9L * text.Length > Crawler.Limits.UrlCharactersMax ? $" of at most {Crawler.Limits.UrlCharactersMax} characters" : "";
}
