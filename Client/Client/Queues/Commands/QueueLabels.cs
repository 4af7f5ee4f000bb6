using System.Collections.Concurrent;

namespace Wetware.Client;

/// <summary>
/// Chooses the value of the metric tag <c>messaging.destination.name</c>. Each value creates time series of its own, so only the first
/// queues get their real names. The partitions of a queue share its name. Safe for concurrent use.
/// </summary>
internal sealed class QueueLabels
{
    /// <summary>The maximum number of queues that get their own label. Further ones are labelled <see cref="Others"/>.</summary>
    private const int LabelsMax = 100;

    /// <summary>
    /// The maximum number of queues and partitions whose label is cached. The label of any further one is computed each time.
    /// </summary>
    private const int RememberedMax = 1_024;

    private const string Others = "_OTHER";

    private readonly ConcurrentDictionary<string, string> _remembered = new(StringComparer.Ordinal);
    private readonly HashSet<string> _labels = [with(StringComparer.Ordinal)];
    private readonly Lock _gate = new();

    /// <summary>The label of a queue or partition; <paramref name="name"/> is null if it is unknown.</summary>
    public string Of(string? name) =>
        name is null ? Others
        : _remembered.TryGetValue(name, out var label) ? label
        : Choose(name);

    private string Choose(string name)
    {
        var queue = PartitionNames.QueueOf(name) ?? name;
        lock (_gate)
        {
            if (_labels.Count < LabelsMax)
            {
                _labels.Add(queue);
            }

            var label = _labels.Contains(queue) ? queue : Others;
            if (_remembered.Count < RememberedMax)
            {
                _remembered[name] = label;
            }

            return label;
        }
    }
}
