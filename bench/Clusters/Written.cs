using Wetware.Fuzz.Processes;

namespace Wetware.Bench.Clusters;

/// <summary>The messages that were published, and which of them were acknowledged. Safe for concurrent use.</summary>
internal sealed class Written
{
    public const string Queue = "numbers";

    private readonly Lock _gate = new();
    private readonly List<bool> _isAcknowledged = [];

    /// <returns>The number of the next message, which is also its content.</returns>
    public int Begin()
    {
        lock (_gate)
        {
            _isAcknowledged.Add(false);
            return _isAcknowledged.Count - 1;
        }
    }

    public void Acknowledge(int number)
    {
        lock (_gate)
        {
            _isAcknowledged[number] = true;
        }
    }

    /// <summary>Compares with the content of the queue.</summary>
    /// <returns>The number of acknowledged messages.</returns>
    /// <exception cref="ProcessFailure">A message is lost, or exists twice.</exception>
    public async Task<int> CheckAsync(Cluster cluster)
    {
        var stored = await cluster.ReadAsync(Queue);
        var distinct = stored.ToHashSet();
        lock (_gate)
        {
            var lost = Enumerable.Range(0, _isAcknowledged.Count).Count(number => _isAcknowledged[number] && !distinct.Contains(number));
            if (lost > 0 || distinct.Count != stored.Count || distinct.Any(number => number >= _isAcknowledged.Count))
            {
                throw new ProcessFailure($"{lost} acknowledged messages are lost, {stored.Count - distinct.Count} exist twice");
            }

            return _isAcknowledged.Count(static isAcknowledged => isAcknowledged);
        }
    }
}
