using Wetware.Cli.ConsoleIO;
using Wetware.Protocol.Queues;

namespace Wetware.Cli.Queues;

/// <summary>Shows the progress of a removal that is too large for one replicated command. Safe for concurrent use.</summary>
/// <param name="total">The number of messages to remove.</param>
internal sealed class RemovalProgress(long total) : IDisposable
{
    private readonly ProgressLine _line = new();
    private readonly Lock _lock = new();
    private long _removed;

    public void Add(long removed)
    {
        lock (_lock)
        {
            _removed += removed;
            if (total > QueueLimits.PurgeCountMax)
            {
                _line.Show($"{_removed} of {Math.Max(total, _removed)} messages removed");
            }
        }
    }

    public void Dispose() => _line.Dispose();
}
