using System.Globalization;
using Wetware.Protocol.Queues;

namespace Wetware.Client.Hosting;

/// <summary>
/// Converts the options of a queue to a dictionary from stored name to text. Options with their default values are left out.
/// </summary>
internal static class DeclaredOptions
{
    /// <summary>All options that an update can change.</summary>
    private static readonly Option[] s_all =
    [
        Number("attemptsMax", static all => all.AttemptsMax, static (all, value) => all with { AttemptsMax = (uint)value }),
        Number("acceptedMax", static all => all.AcceptedMax, static (all, value) => all with { AcceptedMax = value }),
        Number("messagesMax", static all => all.MessagesMax, static (all, value) => all with { MessagesMax = value }),
        Number("bytesMax", static all => all.BytesMax, static (all, value) => all with { BytesMax = value }),
        Number("dropsOldest", static all => all.DropsOldest ? 1UL : 0, static (all, value) => all with { DropsOldest = value > 0 }),
        Number("retention", static all => all.RetentionMilliseconds, static (all, value) => all with { RetentionMilliseconds = value }),
        Number("dedupeWindow", static all => all.DedupeMilliseconds, static (all, value) => all with { DedupeMilliseconds = value }),
        new("deadLetters", static all => all.DeadLetters, static (all, text) => all with { DeadLetters = text }),
        Number("concurrencyMax", static all => all.ConcurrencyMax, static (all, value) => all with { ConcurrencyMax = (uint)value }),
        // The number and the period are one option. Otherwise, a declared number could meet an operator's period.
        new("rate", static all => all.RateMax == 0 ? "" : $"{all.RateMax}/{all.RatePeriodMilliseconds}", WithRate),
    ];

    public static Dictionary<string, string> Of(QueueOptions options) =>
        s_all
            .Where(one => one.Get(options).Length > 0)
            .ToDictionary(static one => one.Name, one => one.Get(options), StringComparer.Ordinal);

    /// <summary>The names whose values differ.</summary>
    public static string[] Differences(Dictionary<string, string> one, Dictionary<string, string> other) =>
        [.. one.Keys.Union(other.Keys, StringComparer.Ordinal).Where(name => one.GetValueOrDefault(name) != other.GetValueOrDefault(name))];

    /// <summary>Returns <c>actual</c>, with the named options replaced by their values in <c>declared</c>.</summary>
    public static QueueOptions Merge(QueueOptions actual, QueueOptions declared, IEnumerable<string> names) =>
        s_all
            .Where(one => names.Contains(one.Name, StringComparer.Ordinal))
            .Aggregate(actual, (all, one) => one.Set(all, one.Get(declared)));

    private static QueueOptions WithRate(QueueOptions options, string text)
    {
        var parts =
            text.Length == 0 ? [0, 0] : Array.ConvertAll(text.Split('/'), static part => uint.Parse(part, CultureInfo.InvariantCulture));
        return options with { RateMax = parts[0], RatePeriodMilliseconds = parts[1] };
    }

    private static Option Number(string name, Func<QueueOptions, ulong> get, Func<QueueOptions, ulong, QueueOptions> set) =>
        new(
            name,
            all => get(all) is > 0 and var value ? value.ToString(CultureInfo.InvariantCulture) : "",
            (all, text) => set(all, text.Length == 0 ? 0 : ulong.Parse(text, CultureInfo.InvariantCulture))
        );

    private sealed record Option(string Name, Func<QueueOptions, string> Get, Func<QueueOptions, string, QueueOptions> Set);
}
