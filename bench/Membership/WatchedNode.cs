using System.Globalization;

namespace Wetware.Bench.Membership;

/// <summary>The membership changes that a <see cref="RealNode"/> has printed.</summary>
internal sealed class WatchedNode(int number, Child child) : IDisposable
{
    private readonly Lock _gate = new();
    private readonly Dictionary<string, long> _present = [];
    private readonly List<(string Peer, long At)> _left = [];
    private TaskCompletionSource _changed = New();

    public int Number { get; } = number;

    public string Address { get; private set; } = "";

    public string Peer { get; private set; } = "";

    public Child Process { get; } = child;

    /// <summary>Waits until the node is running, and then reads its output.</summary>
    public async Task BeginAsync(CancellationToken cancellationToken)
    {
        var words = (await Process.LineAsync(cancellationToken)).Split(' ');
        (Address, Peer) = (words[0], words[1]);
        _ = ListenAsync();
    }

    /// <summary>Waits until the node knows this many peers, including itself.</summary>
    /// <returns>The <c>Stopwatch</c> timestamp at which the node learned of the last one.</returns>
    public Task<long> WhenFullAsync(int count, CancellationToken cancellationToken) =>
        WhenAsync(() => _present.Count == count ? _present.Values.Max() : null, cancellationToken);

    /// <summary>Waits until the node reports that a peer has left.</summary>
    /// <returns>The <c>Stopwatch</c> timestamp at which the node learned of that.</returns>
    public Task<long> WhenLeftAsync(string peer, CancellationToken cancellationToken) =>
        WhenAsync(() => _left.FindIndex(gone => gone.Peer == peer) is >= 0 and var at ? _left[at].At : null, cancellationToken);

    /// <summary>All peers that it has reported as gone.</summary>
    public IReadOnlyList<string> Left()
    {
        lock (_gate)
        {
            return [.. _left.Select(gone => gone.Peer)];
        }
    }

    public void Dispose() => Process.Dispose();

    private async Task<long> WhenAsync(Func<long?> look, CancellationToken cancellationToken)
    {
        while (true)
        {
            Task changed;
            lock (_gate)
            {
                if (look() is { } found)
                {
                    return found;
                }

                changed = _changed.Task;
            }

            await changed.WaitAsync(cancellationToken);
        }
    }

    private async Task ListenAsync()
    {
        while (await Process.Output.ReadLineAsync() is { } line)
        {
            var words = line.Split(' ');
            var at = long.Parse(words[1], CultureInfo.InvariantCulture);
            TaskCompletionSource changed;
            lock (_gate)
            {
                switch (words[0])
                {
                    case "-":
                        _present.Remove(words[2]);
                        _left.Add((words[2], at));
                        break;
                    default:
                        _present.TryAdd(words[2], at);
                        break;
                }

                (changed, _changed) = (_changed, New());
            }

            changed.SetResult();
        }
    }

    private static TaskCompletionSource New() => new(TaskCreationOptions.RunContinuationsAsynchronously);
}
