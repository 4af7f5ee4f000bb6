using System.Globalization;
using System.Text;
using Wetware.Core;
using Wetware.Tooling;

namespace Wetware.Bench.Crawls;

/// <summary>
/// An endless generated web, served by one HTTP proxy. Each page links to new URLs, of which five in a row have the same host. For every
/// hundred new URLs, it also links to a random earlier one.
/// </summary>
internal sealed class WideWeb : IDisposable
{
    private const int Run = 5;
    private const int NewForEachKnown = 100;
    private readonly int _hosts;
    private readonly int _links;
    private long _urls = 1;

    public WideWeb(int hosts, int links)
    {
        (_hosts, _links) = (hosts, links);
        Proxy = new(int.MaxValue, TimeSpan.Zero) { OwnLinks = Links };
    }

    public GeneratedHost Proxy { get; }

    /// <summary>The number of distinct URLs to which the served pages have linked, plus the start URL.</summary>
    public long Urls => Volatile.Read(ref _urls);

    public string Url(long number) =>
        string.Create(CultureInfo.InvariantCulture, $"http://www.site{number / Run % _hosts}.example/articles/about/{number:D10}");

    public void Dispose() => Proxy.Dispose();

    private string Links()
    {
        var (first, html) = (Interlocked.Add(ref _urls, _links) - _links, new StringBuilder());
        for (var number = first; number < first + _links; number++)
        {
            html.Append("<a href=").Append(Url(number)).Append('>');
            if (number % NewForEachKnown == 0)
            {
                html.Append("<a href=").Append(Url((long)new Prng((ulong)number).Below((ulong)first))).Append('>');
            }
        }

        return html.ToString();
    }
}
