using System.Buffers;
using System.IO.Pipelines;
using System.Security.Authentication;
using Wetware.Core.Threading;
using Wetware.Raft.Driver.Wire;

namespace Wetware.Raft.Driver.Links;

/// <summary>The connections of a member: a <see cref="Link"/> to each peer, and the incoming ones. Safe for concurrent use.</summary>
/// <param name="inbox">Takes the frames that arrive.</param>
/// <param name="connect">Opens a pipe to an address.</param>
/// <param name="tick">The length of a tick.</param>
/// <param name="warn">Reports a failure that an operator must correct.</param>
internal sealed class Network(
    Inbox inbox,
    Func<string, CancellationToken, Task<IDuplexPipe>> connect,
    TimeSpan tick,
    Action<Exception> warn
)
{
    // Guards the collections. The array of links is replaced at each change, so that it can be read without the lock.
    private readonly Lock _gate = new();
    private readonly Dictionary<string, Link> _byAddress = [with(StringComparer.Ordinal)];
    private readonly List<Connection> _incoming = [];
    private readonly List<Task> _running = [];
    private volatile Link[] _links = [];
    private volatile int _ticks;
    private bool _isStopped;

    /// <summary>Why the links that are down have failed.</summary>
    public IEnumerable<string> Troubles => _links.Select(static link => link.Trouble).OfType<string>();

    public void Send(string address, ReadOnlySpan<byte> frame)
    {
        Link? link;
        lock (_gate)
        {
            if (!_byAddress.TryGetValue(address, out link) && !_isStopped)
            {
                _byAddress.Add(address, link = new(address, connect, tick, warn));
                _links = [.. _byAddress.Values];
                _ = Track(link.RunAsync());
            }
        }

        link?.Send(frame);
    }

    public void Flush()
    {
        foreach (var link in _links)
        {
            link.Flush();
        }
    }

    /// <summary>Closes silent connections, and links that are no longer used. Only the loop calls it, so its own pauses do not count.</summary>
    public void Tick()
    {
        _ticks++;
        lock (_gate)
        {
            foreach (var connection in _incoming)
            {
                connection.Tick();
            }

            foreach (var (address, link) in _byAddress)
            {
                if (!link.Tick())
                {
                    _byAddress.Remove(address);
                    _links = [.. _byAddress.Values];
                    link.Stop();
                }
            }
        }
    }

    /// <summary>Receives the frames of an incoming connection until it ends. It does not throw.</summary>
    /// <param name="peer">The other end, for messages.</param>
    /// <param name="open">Makes the handshake. It is also called for a connection that is refused, with a canceled token.</param>
    /// <param name="cancellationToken">Closes the connection.</param>
    public Task ServeAsync(string peer, Func<CancellationToken, Task<IDuplexPipe>> open, CancellationToken cancellationToken)
    {
        var connection = new Connection(peer);
        lock (_gate)
        {
            if (_isStopped)
            {
                connection.Dispose();
            }
            else if (_incoming.Count >= DriverLimits.PeersMax)
            {
                connection.Close(new InvalidDataException($"this member has {DriverLimits.PeersMax} incoming connections already"));
            }

            _incoming.Add(connection);
            return Track(ServeAsync(connection, open, cancellationToken));
        }
    }

    /// <summary>Closes all connections.</summary>
    public Task StopAsync()
    {
        lock (_gate)
        {
            _isStopped = true;
            _incoming.ForEach(static connection => connection.Dispose());
            Array.ForEach(_links, static link => link.Stop());
            return Task.WhenAll(_running);
        }
    }

    private Task Track(Task task)
    {
        _running.RemoveAll(static ended => ended.IsCompleted);
        _running.Add(task);
        return task;
    }

    private async Task ServeAsync(
        Connection connection,
        Func<CancellationToken, Task<IDuplexPipe>> open,
        CancellationToken cancellationToken
    )
    {
        await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        using var cancellation = Guard.Unowned.Register(connection.Dispose, cancellationToken);
        try
        {
            var pipe = await open(connection.Closed).ConfigureAwait(false);
            try
            {
                await ReceiveAsync(connection, pipe).ConfigureAwait(false);
            }
            catch (Exception failure)
            {
                connection.Close(failure);
            }

            await Connection.ReleaseAsync(pipe, connection.Reason!).ConfigureAwait(false);
        }
        catch (Exception failure)
        {
            connection.Close(failure);
        }

        lock (_gate)
        {
            _incoming.Remove(connection);
        }

        if (connection.Reason is InvalidDataException or AuthenticationException or EndOfStreamException)
        {
            warn(connection.Refusal(connection.Reason));
        }
    }

    private async Task ReceiveAsync(Connection connection, IDuplexPipe pipe)
    {
        pipe.Output.Write(Preamble.Frames);
        await pipe.Output.FlushAsync(connection.Closed).ConfigureAwait(false);
        var (hasPreamble, answeredAt) = (false, _ticks);
        while (connection.Reason is null)
        {
            var read = await pipe.Input.ReadAsync(connection.Closed).ConfigureAwait(false);
            var rest = read.Buffer;
            connection.Hear();
            hasPreamble = hasPreamble || Preamble.TrySkip(ref rest);
            while (hasPreamble && Frame.TrySplit(ref rest, out var frame))
            {
                inbox.Add(connection, frame);
            }

            var isCut = !rest.IsEmpty;
            pipe.Input.AdvanceTo(rest.Start, rest.End);
            await inbox.WakeAsync().WaitAsync(connection.Closed).ConfigureAwait(false);
            if (read.IsCompleted)
            {
                throw isCut ? new EndOfStreamException("it has ended inside a frame") : new IOException("it has closed the connection");
            }

            if (_ticks - answeredAt >= DriverLimits.RetryTicks)
            {
                // One byte is a sign of life for the sender.
                answeredAt = _ticks;
                pipe.Output.Write([(byte)0]);
                await pipe.Output.FlushAsync(connection.Closed).ConfigureAwait(false);
            }
        }
    }
}
