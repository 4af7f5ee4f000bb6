using System.Buffers;
using System.IO.Pipelines;
using System.Security.Authentication;
using Wetware.Core.Threading;
using Wetware.Raft.Driver.Wire;

namespace Wetware.Raft.Driver.Links;

/// <summary>
/// Carries frames to one address. It connects when there is something to send, and again after a failure. The peer only sends signs of
/// life back; its frames take a link of its own. Safe for concurrent use.
/// </summary>
/// <param name="address">The peer.</param>
/// <param name="connect">Opens a pipe.</param>
/// <param name="pause">The time between a failure and the next attempt.</param>
/// <param name="warn">Reports a failure that an operator must correct.</param>
internal sealed class Link(
    string address,
    Func<string, CancellationToken, Task<IDuplexPipe>> connect,
    TimeSpan pause,
    Action<Exception> warn
)
{
    private readonly Lock _gate = new();
    private readonly Completion<bool> _signal = new();
    private ArrayBufferWriter<byte> _queued = new();
    private ArrayBufferWriter<byte> _writing = new();
    private volatile Connection? _connection;
    private volatile string? _trouble;
    private volatile bool _isStopped;
    private bool _isAsleep;
    private int _idleTicks;

    /// <summary>Why the last connection failed; null once the peer has answered again.</summary>
    public string? Trouble => _trouble;

    /// <summary>Queues a frame, or drops it if the peer is too far behind.</summary>
    public void Send(ReadOnlySpan<byte> frame)
    {
        lock (_gate)
        {
            _idleTicks = 0;
            if (_queued.WrittenCount + frame.Length <= DriverLimits.QueuedBytesMax)
            {
                _queued.Write(frame);
            }
        }
    }

    /// <summary>Starts to write the queued frames. It writes on this thread as far as that needs no waiting, which saves a switch.</summary>
    public void Flush()
    {
        lock (_gate)
        {
            if (!_isAsleep || !HasNews)
            {
                return;
            }

            _isAsleep = false;
        }

        _signal.Resume();
    }

    /// <returns>Whether the link is still in use.</returns>
    public bool Tick()
    {
        _connection?.Tick();
        lock (_gate)
        {
            return ++_idleTicks < DriverLimits.SilenceTicks;
        }
    }

    public void Stop()
    {
        _isStopped = true;
        Interlocked.MemoryBarrier();
        _connection?.Dispose();
        Flush();
    }

    public async Task RunAsync()
    {
        while (!_isStopped)
        {
            await NewsAsync().ConfigureAwait(false);

            // The loop must not run a name lookup or the user's code.
            await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
            using var connection = new Connection(address);
            Interlocked.Exchange(ref _connection, connection);
            if (_isStopped)
            {
                return;
            }

            var reason = await ServeAsync(connection).ConfigureAwait(false);
            _connection = null;
            _trouble = $"{address}: {reason.Message}";
            if (reason is InvalidDataException or AuthenticationException)
            {
                warn(connection.Refusal(reason));
            }

            lock (_gate)
            {
                _queued = new();
                _writing = new();
            }

            await Task.Delay(_isStopped ? TimeSpan.Zero : pause).ConfigureAwait(false);
        }
    }

    private bool HasNews => _queued.WrittenCount > 0 || _isStopped || _connection?.Reason is not null;

    private ValueTask NewsAsync()
    {
        lock (_gate)
        {
            _isAsleep = !HasNews;
            return _isAsleep ? _signal.Done : default;
        }
    }

    /// <returns>Why the connection has ended.</returns>
    private async Task<Exception> ServeAsync(Connection connection)
    {
        try
        {
            var pipe = await connect(address, connection.Closed).ConfigureAwait(false);
            var reading = ReadAsync(connection, pipe.Input);
            try
            {
                await WriteAsync(connection, pipe.Output).ConfigureAwait(false);
            }
            catch (Exception failure)
            {
                connection.Close(failure);
            }

            await reading.ConfigureAwait(false);
            await Connection.ReleaseAsync(pipe, connection.Reason!).ConfigureAwait(false);
            return connection.Reason!;
        }
        catch (Exception failure)
        {
            return connection.Close(failure);
        }
    }

    private async Task WriteAsync(Connection connection, PipeWriter output)
    {
        output.Write(Preamble.Frames);
        while (connection.Reason is null)
        {
            lock (_gate)
            {
                _writing.ResetWrittenCount();
                (_queued, _writing) = (_writing, _queued);
            }

            if ((await output.WriteAsync(_writing.WrittenMemory, connection.Closed).ConfigureAwait(false)).IsCompleted)
            {
                throw new IOException("it has closed the connection");
            }

            await NewsAsync().ConfigureAwait(false);
        }
    }

    private async Task ReadAsync(Connection connection, PipeReader input)
    {
        try
        {
            for (var hasPreamble = false; ; )
            {
                var read = await input.ReadAsync(connection.Closed).ConfigureAwait(false);
                var rest = read.Buffer;
                hasPreamble = hasPreamble || Preamble.TrySkip(ref rest);
                input.AdvanceTo(hasPreamble ? rest.End : rest.Start, rest.End);
                if (read.IsCompleted)
                {
                    throw new IOException("it has closed the connection");
                }

                connection.Hear();
                _trouble = null;
            }
        }
        catch (Exception failure)
        {
            connection.Close(failure);
            Flush();
        }
    }
}
