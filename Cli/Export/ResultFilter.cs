using System.CommandLine;
using System.Globalization;
using Wetware.Core;
using Wetware.Core.Text;
using Wetware.Crawler;

namespace Wetware.Cli.Export;

/// <summary>The options of <c>ww results</c> that select results. A result must match each option, and one of an option's values.</summary>
internal sealed class ResultFilter
{
    private readonly Option<string[]> _status = new("--status")
    {
        Description = "Only these statuses, such as 200 or 4xx,5xx; 0 for URLs without a response.",
        HelpName = "codes",
    };
    private readonly Option<string[]> _host = new("--host")
    {
        Description = "Only this host, with or without a port. Repeat for several.",
        HelpName = "host",
    };
    private readonly Option<string[]> _prefix = new("--prefix")
    {
        Description = "Only URLs that start with this URL or /path. Repeat for several.",
        HelpName = "start",
    };
    private readonly Option<string?> _since = new("--since")
    {
        Description = "Only what was fetched since a time, such as 2026-03-01T12:00Z, or 15m for the last 15 minutes.",
        HelpName = "time",
    };

    public delegate bool Test(string url, int status, ulong fetchedAt);

    public Option[] Options => [_status, _host, _prefix, _since];

    /// <summary>The options as the user wrote them.</summary>
    public string Describe(ParseResult parsed) =>
        string.Concat(from option in Options from token in parsed.GetResult(option)?.Tokens ?? [] select $" {option.Name} {token.Value}");

    /// <exception cref="WetwareOptionsException">A value is invalid.</exception>
    public Test Read(ParseResult parsed)
    {
        Test[][] options =
        [
            [.. parsed.GetValue(_status)!.SelectMany(ListText.Split).Select(Status)],
            [.. parsed.GetValue(_host)!.Select(Host)],
            [.. parsed.GetValue(_prefix)!.Select(Prefix)],
            parsed.GetValue(_since) is { } time ? [Since(time)] : [],
        ];
        return (url, status, at) =>
            Array.TrueForAll(options, tests => tests.Length == 0 || Array.Exists(tests, test => test(url, status, at)));
    }

    private static Test Status(string text) =>
        text is [>= '1' and <= '9', 'x' or 'X', 'x' or 'X'] ? (_, status, _) => status / 100 == text[0] - '0'
        : int.TryParse(text, CultureInfo.InvariantCulture, out var code) && code is 0 or (>= 100 and <= 999)
            ? (_, status, _) => status == code
        : throw new WetwareOptionsException($"--status must be a code such as 404 or a class such as 4xx, not '{text}'.");

    private static Test Host(string text)
    {
        var hasPort = text.LastIndexOf(':') > text.LastIndexOf(']');
        return CanonicalUrl.TryParse("http://" + text, out var wanted) && wanted.PathAndQuery is "/"
            ? (url, _, _) => CanonicalUrl.TryParse(url, out var one) && one.Host == wanted.Host && (!hasPort || one.Port == wanted.Port)
            : throw new WetwareOptionsException($"--host must be a host such as example.org, not '{text}'.");
    }

    private static Test Prefix(string text) =>
        CanonicalUrl.TryParse(text is ['/', ..] ? "http://host" + text : text, out var start)
            ? (url, _, _) =>
                CanonicalUrl.TryParse(url, out var one)
                && one.PathAndQuery.StartsWith(start.PathAndQuery)
                && (text[0] == '/' || one.Origin == start.Origin)
            : throw new WetwareOptionsException($"--prefix must be a URL or start with a slash, not '{text}'.");

    private static Test Since(string text)
    {
        DateTimeOffset since;
        try
        {
            since = DateText.ParseMoment(text, TimeProvider.System.GetUtcNow(), DateTimeStyles.AssumeUniversal);
        }
        catch (FormatException failure)
        {
            throw new WetwareOptionsException($"--since {failure.Message}.");
        }

        return (_, _, at) => (long)at >= since.ToUnixTimeMilliseconds();
    }
}
