using System.Buffers;
using System.Diagnostics;
using System.Runtime.CompilerServices;
using Wetware.Client.Serialization;
using Wetware.Client.Serialization.Messages;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Protocol;
using Wetware.Protocol.Machines;

namespace Wetware.Client;

/// <summary>A replicated state machine of an application, called through any node. Safe for concurrent use.</summary>
public sealed class RemoteMachine : IRemoteMachine
{
    private readonly MachineLink _link;
    private readonly MachineLink _staleLink;
    private readonly MachineBatcher _batcher;
    private readonly MachineBatcher _taggedBatcher;
    private readonly (MachineBatcher Plain, MachineBatcher Tagged) _consuming;
    private readonly MachineFailures _failures;
    private readonly string _spanName;

    internal RemoteMachine(ISessionSource source, string name)
    {
        (_link, _staleLink) = (new(source, name, isStale: false), new(source, name, isStale: true));
        (Name, _batcher, _failures, _spanName) = (name, new(_link), new(name), $"execute {name}");
        _taggedBatcher = new(new(source, name, isStale: false));
        var consuming = new MachineLink(source, name, isStale: false);
        _consuming = (new(consuming) { IsConsuming = true }, new(consuming) { IsConsuming = true });
    }

    /// <summary>The name of the machine.</summary>
    public string Name { get; }

    /// <summary>Executes a command exactly once, even if an answer is lost or the leader changes, and returns its reply.</summary>
    /// <param name="command">Copied before this method returns. Concurrent commands can take effect in any order.</param>
    /// <param name="cancellationToken">Ends the wait. The command may still take effect.</param>
    /// <exception cref="WetwareException">
    /// The machine is unknown, has stopped or has rejected the command, the command is too large, the session lacks the right to send it,
    /// or no quorum answered.
    /// </exception>
    public ValueTask<byte[]> ExecuteAsync(ReadOnlySpan<byte> command, CancellationToken cancellationToken = default) =>
        ReturnReplyAsync(Begin(command, CommandTag.Plain, cancellationToken), cancellationToken);

    /// <summary>Executes a command exactly once, and writes its reply to a buffer instead of allocating one.</summary>
    /// <param name="command">Copied before this method returns. Concurrent commands can take effect in any order.</param>
    /// <param name="reply">Receives the reply before the task completes, on another thread.</param>
    /// <param name="cancellationToken">Ends the wait. The command may still take effect.</param>
    /// <inheritdoc cref="ExecuteAsync(ReadOnlySpan{byte}, CancellationToken)" path="/exception"/>
    public ValueTask ExecuteAsync(ReadOnlySpan<byte> command, IBufferWriter<byte> reply, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(reply);
        return WriteReplyAsync(Begin(command, CommandTag.Plain, cancellationToken), reply, isStale: false, cancellationToken);
    }

    /// <summary>
    /// Executes a command once for its idempotency key. A repeat from any client gets the first result, until the key expires.
    /// </summary>
    /// <param name="command">Copied before this method returns.</param>
    /// <param name="idempotencyKey">A text that is unique among all callers of the machine; null for none.</param>
    /// <param name="cancellationToken">Ends the wait. The command may still take effect.</param>
    /// <exception cref="WetwareException">
    /// The same failures as without a key, or <see cref="FailureReason.Conflict"/> if a different command has used the key.
    /// </exception>
    [OverloadResolutionPriority(-1)]
    public ValueTask<byte[]> ExecuteAsync(
        ReadOnlySpan<byte> command,
        string? idempotencyKey,
        CancellationToken cancellationToken = default
    ) => ExecuteAsync(command, idempotencyKey, version: 1, cancellationToken);

    /// <summary>Executes a command that is written for some version of the machine.</summary>
    /// <param name="command">Copied before this method returns.</param>
    /// <param name="idempotencyKey">A text that is unique among all callers of the machine; null for none.</param>
    /// <param name="version">What the machine sees as <see cref="MachineContext.CommandVersion"/>.</param>
    /// <param name="cancellationToken">Ends the wait. The command may still take effect.</param>
    /// <exception cref="WetwareException">
    /// The same failures as without a version, or <see cref="FailureReason.Unavailable"/> until the machine has switched to that version.
    /// </exception>
    [OverloadResolutionPriority(-2)]
    public ValueTask<byte[]> ExecuteAsync(
        ReadOnlySpan<byte> command,
        string? idempotencyKey,
        int version,
        CancellationToken cancellationToken = default
    ) => ReturnReplyAsync(Begin(command, TagOf(version, idempotencyKey), cancellationToken), cancellationToken);

    /// <summary>Answers a query linearizably: the state includes every command that completed before the call.</summary>
    /// <exception cref="WetwareException">The machine is unknown, has stopped or has thrown, or no quorum answered.</exception>
    public Task<byte[]> QueryAsync(ReadOnlySpan<byte> query, CancellationToken cancellationToken = default) =>
        AskAsync(_link, Encode(query), cancellationToken);

    /// <summary>Answers a query from the state of one replica, which may be out of date. It needs no quorum.</summary>
    /// <exception cref="WetwareException">The machine is unknown, has stopped or has thrown, or no replica answered.</exception>
    public Task<byte[]> QueryStaleAsync(ReadOnlySpan<byte> query, CancellationToken cancellationToken = default) =>
        AskAsync(_staleLink, Encode(query), cancellationToken);

    /// <summary>Answers a query linearizably, into a buffer and without an allocation. Await the result once, and do not use it again.</summary>
    /// <inheritdoc cref="QueryAsync" path="/exception"/>
    public ValueTask QueryPooledAsync(ReadOnlySpan<byte> query, IBufferWriter<byte> answer, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(answer);
        return WriteReplyAsync(Encode(query), answer, isStale: false, cancellationToken);
    }

    /// <summary>
    /// Answers a query from the possibly outdated state of one replica, into a buffer. Await the result once, and do not use it again.
    /// </summary>
    /// <inheritdoc cref="QueryStaleAsync" path="/exception"/>
    public ValueTask QueryStalePooledAsync(
        ReadOnlySpan<byte> query,
        IBufferWriter<byte> answer,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(answer);
        return WriteReplyAsync(Encode(query), answer, isStale: true, cancellationToken);
    }

    Task<byte[]> IRemoteMachine.ExecuteAsync(ReadOnlyMemory<byte> command, string? idempotencyKey, CancellationToken cancellationToken) =>
        ExecuteAsync(command.Span, idempotencyKey, cancellationToken).AsTask();

    Task<byte[]> IRemoteMachine.QueryAsync(ReadOnlyMemory<byte> query, CancellationToken cancellationToken) =>
        QueryAsync(query.Span, cancellationToken);

    Task<byte[]> IRemoteMachine.QueryStaleAsync(ReadOnlyMemory<byte> query, CancellationToken cancellationToken) =>
        QueryStaleAsync(query.Span, cancellationToken);

    internal static CommandTag TagOf(int version, string? idempotencyKey)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(version);
        return new(version, Needed: version, idempotencyKey is null ? UInt128.Zero : IdempotencyRules.HashOf(idempotencyKey));
    }

    /// <summary>Sends a command or a query. <see cref="ReplyOf"/> reads the result.</summary>
    internal ValueTask<MachineStatus> SendAsync(MachineCall call, bool isStale, CancellationToken cancellationToken) =>
        call.IsIdempotent ? (isStale ? _staleLink : _link).SendAsync(call, cancellationToken) : SubmitAsync(call, cancellationToken);

    /// <summary>
    /// Executes a command once for the hash of its idempotency key, and reports whether the reply is a replay.
    /// </summary>
    internal async Task<(MachineStatus Status, byte[] Reply, bool IsReplayed)> ExecuteOnceAsync(
        ReadOnlyMemory<byte> command,
        UInt128 key,
        int version,
        CancellationToken cancellationToken
    )
    {
        var call = Begin(command.Span, new(version, Needed: version, key) { MarksReplay = true }, cancellationToken);
        var status = (int)await _taggedBatcher.JoinAsync(call, cancellationToken).ConfigureAwait(false);
        var reply = Untyped(call.Reply.Span).ToArray();
        call.Return();
        return ((MachineStatus)(status & ~CommandTag.ReplayMark), reply, status >= CommandTag.ReplayMark);
    }

    /// <summary>Returns a reply without what only a typed client reads.</summary>
    private static ReadOnlySpan<byte> Untyped(ReadOnlySpan<byte> reply) => Comparers.WithoutNames(MessageEnums.WithoutEnding(reply));

    private static MachineCall Begin(ReadOnlySpan<byte> command, in CommandTag tag, CancellationToken cancellationToken)
    {
        PeerText.Require("a command", command.Length, ExceededLimit.Of(MachineLimits.CommandBytesMax));
        cancellationToken.ThrowIfCancellationRequested();
        var call = MachineCall.Of(new(MachineRequestKind.Execute), command);
        call.Tag = tag;
        return call;
    }

    private static MachineCall Encode(ReadOnlySpan<byte> query)
    {
        PeerText.Require("a query", query.Length, ExceededLimit.Of(MachineLimits.CommandBytesMax));
        return MachineCall.Of(new(MachineRequestKind.Query), query);
    }

    [AsyncMethodBuilder(typeof(PooledTaskBuilder<>))]
    private async ValueTask<byte[]> ReturnReplyAsync(MachineCall call, CancellationToken cancellationToken)
    {
        var reply = ReplyOf(call, await SubmitAsync(call, cancellationToken).ConfigureAwait(false)).ToArray();
        call.Return();
        return reply;
    }

    [AsyncMethodBuilder(typeof(PooledTaskBuilder))]
    private async ValueTask WriteReplyAsync(MachineCall call, IBufferWriter<byte> reply, bool isStale, CancellationToken cancellationToken)
    {
        var status = await SendAsync(call, isStale, cancellationToken).ConfigureAwait(false);
        reply.Write(ReplyOf(call, status));
        call.Return();
    }

    private MachineBatcher BatcherOf(MachineCall call)
    {
        var (plain, tagged) = HandlerAllowance.Current?.TrySpend(call.Body.Length) == true ? _consuming : (_batcher, _taggedBatcher);
        return call.Tag.HasFields ? tagged : plain;
    }

    private ValueTask<MachineStatus> SubmitAsync(MachineCall call, CancellationToken cancellationToken) =>
        WetwareTelemetry.Activities.HasListeners()
            ? TraceAsync(call, cancellationToken)
            : BatcherOf(call).JoinAsync(call, cancellationToken);

    [AsyncMethodBuilder(typeof(PooledTaskBuilder<>))]
    private async ValueTask<MachineStatus> TraceAsync(MachineCall call, CancellationToken cancellationToken)
    {
        using var span = WetwareTelemetry.Activities.StartActivity(_spanName, ActivityKind.Client);
        span?.SetTag("wetware.machine.name", Name);
        try
        {
            var status = await BatcherOf(call).JoinAsync(call, cancellationToken).ConfigureAwait(false);
            _ = WholeReplyOf(call, status);
            return status;
        }
        catch (Exception failure)
        {
            span.Fail(SpanErrors.Word(failure), failure.Message);
            throw;
        }
    }

    private async Task<byte[]> AskAsync(MachineLink link, MachineCall call, CancellationToken cancellationToken)
    {
        var answer = ReplyOf(call, await link.SendAsync(call, cancellationToken).ConfigureAwait(false)).ToArray();
        call.Return();
        return answer;
    }

    internal ReadOnlySpan<byte> ReplyOf(MachineCall call, MachineStatus status) => Untyped(WholeReplyOf(call, status));

    /// <summary>Like <see cref="ReplyOf"/>, with the names of the enums, which only the default JSON expects.</summary>
    internal ReadOnlySpan<byte> WholeReplyOf(MachineCall call, MachineStatus status) =>
        status == MachineStatus.Ok ? call.Reply.Span : throw _failures.Of(status, call.Reply.Span, isQuery: call.IsIdempotent);
}
