using System.Buffers;
using System.IO.Pipelines;
using System.Text;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Raft.Driver.Links;
using Wetware.Raft.Driver.Replicas;
using Wetware.Raft.Driver.Wire;

namespace Wetware.Raft.Driver;

/// <summary>
/// One member of a Raft group that replicates an <see cref="IStateMachine"/>. It owns a thread, a folder and its connections. Each call
/// works on any member. Safe for concurrent use.
/// </summary>
/// <remarks>
/// A call that does not succeed ends with a <see cref="WetwareException"/>. If its reason is <see cref="FailureReason.OutcomeUnknown"/>, the
/// request may take effect, at most once and possibly later. With any other reason, it has no effect. After a cancellation, the outcome
/// is unknown too.
/// </remarks>
public sealed class RaftMember : IAsyncDisposable
{
    private readonly RaftMemberOptions _options;
    private readonly TcpTransport? _tcp;
    private readonly Inbox _inbox = new();
    private readonly Calls _calls;
    private readonly ErrorLog _errors;
    private readonly Network _network;
    private readonly MemberLoop _loop;
    private readonly ITimer _timer;
    private readonly Task _closed;

    // The loop's count of ticks at the last tick of the timer, and for how many ticks of the timer it has had that value.
    // Two ticks of a periodic timer can run at once.
    private long _loopTicks;
    private int _stalledTicks;

    private RaftMember(IStateMachine machine, RaftMemberOptions options, ReplicaSettings settings, TcpTransport? tcp)
    {
        var tick = options.ElectionTimeout / DriverLimits.ElectionTicks;
        _options = options;
        _tcp = tcp;
        _calls = new(options.Timeout, _inbox);
        _errors = new(settings.Address, options.OnError);
        if (tcp?.Trouble is { } trouble)
        {
            _errors.Warn(new WetwareException(FailureReason.Invalid, trouble));
        }

        _network = new(_inbox, options.Connect ?? tcp!.ConnectAsync, tick, _errors.Warn);
        _loop = new(machine, options.Folder, settings, _inbox, _network, _calls, _errors);
        _loop.LeaderChanged += leader => LeaderChanged?.Invoke(this, leader);
        _timer = Guard.Unowned.CreateTimer(TimeProvider.System, Tick);
        _timer.Change(tick, tick);
        _loop.Start();
        _closed = ServeUntilEndAsync();
    }

    /// <summary>
    /// Raised with each new value of <see cref="Leader"/>, in their order, on the thread pool. The leader may have changed again by then. A
    /// handler's exception goes to <see cref="RaftMemberOptions.OnError"/>.
    /// </summary>
    public event EventHandler<string?>? LeaderChanged;

    /// <summary>The term, the indexes and the members, as this member knows them now. It needs no leader.</summary>
    public RaftStatus Status => _loop.Board.Read();

    /// <summary>The address of the leader, as far as this member knows; null during an election.</summary>
    public string? Leader => _loop.Leader;

    /// <summary>The addresses of the voting members, as far as this member has applied the log; empty until it has a group.</summary>
    public IReadOnlyList<string> Members => _loop.Voters;

    /// <summary>Completes when the member has stopped. It fails if the disk or the state machine has stopped it.</summary>
    public Task Completion => _loop.Ended;

    /// <summary>
    /// Opens the folder, loads the machine from its snapshot, and starts the member. It does not wait for the other members. The machine
    /// must be in its initial state, and from here on may be used only in <see cref="ReadAsync"/>.
    /// </summary>
    /// <exception cref="WetwareException">An option is invalid, or the folder or the port cannot be used.</exception>
    public static async Task<RaftMember> StartAsync(
        IStateMachine machine,
        RaftMemberOptions options,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(machine);
        ArgumentNullException.ThrowIfNull(options);
        var settings = OptionCheck.Settings(options);
        cancellationToken.ThrowIfCancellationRequested();
        var tcp = options.Connect is null
            ? await TcpTransport.ListenAsync(settings.Address, options, cancellationToken).ConfigureAwait(false)
            : null;
        var member = new RaftMember(machine, options, settings, tcp);
        try
        {
            await member._loop.Opened.WaitAsync(cancellationToken).ConfigureAwait(false);
            return member;
        }
        catch
        {
            await member.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>
    /// Founds a new group from what is left of an old one, and starts its only member. Add the others with <see cref="AddMemberAsync"/>.
    /// Call it once, on one host, and only if a majority of the old group is gone for good: commands that the source lacks are lost. Later
    /// starts use <see cref="StartAsync"/>.
    /// </summary>
    /// <param name="machine">The state machine, in its initial state.</param>
    /// <param name="options">The options of the member. Its folder must be empty.</param>
    /// <param name="source">
    /// A file from <see cref="ExportAsync"/>, or the folder of a stopped member. It is not changed. All commands in a folder take effect,
    /// also those that were never acknowledged.
    /// </param>
    /// <param name="cancellationToken">Ends the start. The folder may then have the new group already.</param>
    /// <exception cref="WetwareException">An option is invalid, or the source, the folder or the port cannot be used.</exception>
    public static async Task<RaftMember> RecoverAsync(
        IStateMachine machine,
        RaftMemberOptions options,
        string source,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(machine);
        ArgumentNullException.ThrowIfNull(options);
        ArgumentException.ThrowIfNullOrEmpty(source);
        var settings = OptionCheck.Settings(options);
        var recovery = new MemberRecovery(machine, settings, new(settings.Address, options.OnError));
        await Task.Run(() => recovery.Run(source, options.Folder), cancellationToken).ConfigureAwait(false);
        return await StartAsync(machine, options, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>
    /// Replicates a command, and returns the reply of this member's <see cref="IStateMachine.Apply"/>. A majority has synced the command by
    /// then. The call goes on through a change of the leader. The commands of one member take effect in the order of its calls.
    /// </summary>
    /// <param name="command">At most 4 MiB. It is copied before the method returns.</param>
    /// <param name="cancellationToken">Ends the wait, but not the command.</param>
    public ValueTask<byte[]> ProposeAsync(ReadOnlySpan<byte> command, CancellationToken cancellationToken = default) =>
        TryBegin(RequestKind.Command, command, receiver: null, cancellationToken, out var call) is { } refusal
            ? ValueTask.FromException<byte[]>(refusal)
            : call.Task;

    /// <summary>Like the other overload, but writes the reply to a buffer, and so allocates nothing.</summary>
    /// <param name="command">At most 4 MiB. It is copied before the method returns.</param>
    /// <param name="reply">Takes the reply. Do not use it until the call has ended.</param>
    /// <param name="cancellationToken">Ends the wait, but not the command.</param>
    public ValueTask ProposeAsync(ReadOnlySpan<byte> command, IBufferWriter<byte> reply, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(reply);
        return CallAsync(RequestKind.Command, command, reply, cancellationToken);
    }

    /// <summary>Runs a linearizable read: the machine then has every command that was answered, on any member, before this call.</summary>
    /// <param name="read">
    /// Runs between two commands, on the member's thread, so keep it short. It must not change the machine, and must return a copy of
    /// anything that a later command changes. Its exception goes to the caller.
    /// </param>
    /// <param name="cancellationToken">Ends the wait.</param>
    public async ValueTask<T> ReadAsync<T>(Func<T> read, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(read);
        T result = default!;
        await CallAsync(RequestKind.Read, default, new Action(() => result = read()), cancellationToken).ConfigureAwait(false);
        return result;
    }

    /// <summary>
    /// Writes a snapshot to a file, for <see cref="RecoverAsync"/>. It has every command that was answered before this call, so the call
    /// needs a majority, like a read. An existing file is replaced only when the new one is complete and synced.
    /// </summary>
    /// <exception cref="WetwareException">The group has no leader, or the file cannot be written.</exception>
    public async Task ExportAsync(string file, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(file);
        var opening = await ReadAsync(_loop.OpenSnapshot, cancellationToken).ConfigureAwait(false);

        // The export goes on until it has the snapshot, because it must close it.
        await Task.Run(WriteAsync, CancellationToken.None).WaitAsync(cancellationToken).ConfigureAwait(false);

        async Task WriteAsync()
        {
            using var snapshot = await opening.ConfigureAwait(false);
            try
            {
                ExportFile.Write(file, snapshot, cancellationToken);
            }
            catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
            {
                throw new StorageException($"cannot export to {file}: {failure.Message}", failure);
            }
        }
    }

    /// <summary>
    /// Adds the member at an address, and returns when it has caught up and votes. Start it with an empty folder and no
    /// <see cref="RaftMemberOptions.Members"/>. After an unknown outcome the change may go on, and the same call waits for it again.
    /// </summary>
    public Task AddMemberAsync(string address, CancellationToken cancellationToken = default) =>
        ChangeAsync(RequestKind.AddMember, address, cancellationToken);

    /// <summary>
    /// Removes a member, which may be down, or cancels its addition. It waits while the remaining members would have no majority. Stop the
    /// removed process afterwards.
    /// </summary>
    public Task RemoveMemberAsync(string address, CancellationToken cancellationToken = default) =>
        ChangeAsync(RequestKind.RemoveMember, address, cancellationToken);

    /// <summary>
    /// Serves a pipe that a peer has opened with its <see cref="RaftMemberOptions.Connect"/>, and returns when the connection has ended.
    /// Malformed input closes the pipe, and is reported to <see cref="RaftMemberOptions.OnError"/>.
    /// </summary>
    public Task ServeAsync(IDuplexPipe pipe, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(pipe);
        return _network.ServeAsync("a pipe", _ => Task.FromResult(pipe), cancellationToken);
    }

    /// <summary>
    /// Stops the member: it lets the calls in progress finish, hands its leadership over, and closes its folder. It stays a member of the
    /// group. Each step has a time limit.
    /// </summary>
    public async ValueTask DisposeAsync()
    {
        _inbox.Close();
        try
        {
            await _closed.WaitAsync(_options.Timeout + (4 * _options.ElectionTimeout)).ConfigureAwait(false);
        }
        catch (TimeoutException)
        {
            _errors.Report(
                new WetwareException(FailureReason.TimedOut, "the disk, the state machine or a pipe hangs, so the stop has not ended")
            );
            _tcp?.Dispose();
            _ = _network.StopAsync();
        }
    }

    private async Task ServeUntilEndAsync()
    {
        await _loop.Opened.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        var accepting = _tcp?.AcceptAsync(_network, _errors.Warn) ?? Task.CompletedTask;
        await _loop.Ended.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _tcp?.Dispose();
        await _timer.DisposeAsync().ConfigureAwait(false);
        await accepting.ConfigureAwait(false);
        await _network.StopAsync().ConfigureAwait(false);
    }

    private async Task ChangeAsync(RequestKind kind, string address, CancellationToken cancellationToken)
    {
        var payload = Encoding.ASCII.GetBytes(OptionCheck.Address(_options, address, nameof(address)));
        await CallAsync(kind, payload, receiver: null, cancellationToken).ConfigureAwait(false);
    }

    private ValueTask CallAsync(RequestKind kind, ReadOnlySpan<byte> payload, object? receiver, CancellationToken cancellationToken) =>
        TryBegin(kind, payload, receiver, cancellationToken, out var call) is { } refusal ? ValueTask.FromException(refusal) : call.Done;

    /// <returns>Why the call has not begun; null if it has.</returns>
    private Exception? TryBegin(
        RequestKind kind,
        ReadOnlySpan<byte> payload,
        object? receiver,
        CancellationToken cancellationToken,
        out Calls.Call call
    )
    {
        call = null!;
        if (cancellationToken.IsCancellationRequested)
        {
            return new OperationCanceledException(cancellationToken);
        }

        if (payload.Length > DriverLimits.CommandBytesMax)
        {
            return WetwareException.TooLarge("a command", payload.Length, ExceededLimit.Of(DriverLimits.CommandBytesMax));
        }

        try
        {
            call = _calls.Begin(kind, payload, receiver, cancellationToken);
        }
        catch (WetwareException exhausted)
        {
            return exhausted;
        }

        if (!_inbox.TryAdd(call))
        {
            call.Fail(FailureReason.Closed, $"the request was dropped: {_loop.StopReason}");
            _calls.Resume();
        }

        return null;
    }

    private void Tick()
    {
        _inbox.Tick();
        var ticks = _loop.Ticks;
        if (Interlocked.Exchange(ref _loopTicks, ticks) == ticks)
        {
            Interlocked.Increment(ref _stalledTicks);
        }
        else
        {
            Volatile.Write(ref _stalledTicks, 0);
        }

        if (_calls.HasOverdue)
        {
            _calls.Expire(Obstacle());
        }
    }

    private string Obstacle()
    {
        if (Volatile.Read(ref _stalledTicks) >= DriverLimits.ElectionTicks)
        {
            return "this member is overloaded, or hangs in its disk, in Apply or in a read";
        }

        var obstacle = _loop.Obstacle ?? $"the leader {_loop.Leader} has not answered in time";
        return string.Join("; ", _network.Troubles.Prepend(obstacle).Append(_tcp?.Trouble).OfType<string>());
    }
}
