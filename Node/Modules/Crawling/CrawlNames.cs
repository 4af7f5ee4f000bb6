using System.Globalization;
using Wetware.Host.Services.Queues;
using Wetware.Host.Services.Queues.Access;

namespace Wetware.Host.Services.Crawling;

/// <summary>The names of the queues and keys of crawls. Sessions have no access to them (<see cref="QueueGate"/>).</summary>
internal static class CrawlNames
{
    /// <summary>The key with the number of the latest crawl.</summary>
    public const string Last = "ww/crawls/last";

    /// <summary>
    /// The prefix of the keys with the state of each crawl, and its final counts. <see cref="CommandEffects"/> repeats this prefix.
    /// </summary>
    public const string Statuses = "ww/crawls/status/";

    /// <summary>The prefix of the keys that mark the crawls whose frontier (queue of waiting URLs) and keys are not removed yet.</summary>
    public const string Opens = "ww/crawls/open/";

    public static string Status(ulong id) => string.Create(CultureInfo.InvariantCulture, $"{Statuses}{id:D20}");

    public static string Open(ulong id) => string.Create(CultureInfo.InvariantCulture, $"{Opens}{id}");

    /// <summary>The key with the options by which a crawl's items are judged. It stays as long as the results.</summary>
    public static string LossRules(ulong id) => string.Create(CultureInfo.InvariantCulture, $"ww/crawls/rules/{id}");

    /// <summary>The prefix of the keys that a crawl needs until it ends.</summary>
    public static string Keys(ulong id) => string.Create(CultureInfo.InvariantCulture, $"ww/crawl/{id}/");

    public static string Spec(ulong id) => Keys(id) + "spec";

    /// <summary>The key that expires if a client stops sending start URLs to a crawl that is loading.</summary>
    public static string Loading(ulong id) => Keys(id) + "loading";

    /// <summary>The prefix of the keys that list the hosts of the start URLs.</summary>
    public static string Hosts(ulong id) => Keys(id) + "hosts/";

    /// <summary>
    /// The prefix of the keys that hold the pieces of a crawl's WebAssembly program. <c>stage</c> is the program's position in the crawl's
    /// pipeline.
    /// </summary>
    public static string Rom(ulong id, int stage) => string.Create(CultureInfo.InvariantCulture, $"{Keys(id)}rom/{stage}/");

    public static string Urls(ulong id) => Keys(id) + "urls";

    public static string Results(ulong id) => Keys(id) + "results";

    public static string Archive(ulong id) => Keys(id) + "archive";
}
