using System.Buffers;
using System.Diagnostics;
using Wetware.Core;
using Wetware.Protocol;
using Wetware.Protocol.Machines;

namespace Wetware.Client;

/// <summary>A replicated state machine of an application, called through any node. Safe for concurrent use.</summary>
public sealed class RemoteMachine
{
    private readonly MachineCalls _calls;
    private readonly MachineSender _sender;

    internal RemoteMachine(ISessionSource source, string name)
    {
        (Name, _calls) = (name, new MachineCalls(source, name));
        _sender = new MachineSender(_calls);
    }

    /// <summary>The name of the machine.</summary>
    public string Name { get; }

    /// <summary>Executes a command exactly once, even if an answer is lost or the leader changes, and returns its reply.</summary>
    /// <param name="command">Copied before this method returns. Concurrent commands can take effect in any order.</param>
    /// <param name="cancellationToken">Ends the wait. The command may still take effect.</param>
    /// <exception cref="WetwareException">
    /// The machine is unknown, has stopped or has rejected the command, the command is too large or not granted, or no quorum answered.
    /// </exception>
    public ValueTask<byte[]> ExecuteAsync(ReadOnlySpan<byte> command, CancellationToken cancellationToken = default)
    {
        if (WetwareTelemetry.Activities.HasListeners())
        {
            return new(TraceAsync(command.ToArray(), reply: null, cancellationToken));
        }

        var call = _sender.Add(command, reply: null, cancellationToken);
        return new(call, call.Version);
    }

    /// <summary>Executes a command exactly once, and writes its reply to a buffer instead of allocating one.</summary>
    /// <param name="command">Copied before this method returns. Concurrent commands can take effect in any order.</param>
    /// <param name="reply">Receives the reply before the task completes, on another thread.</param>
    /// <param name="cancellationToken">Ends the wait. The command may still take effect.</param>
    /// <inheritdoc cref="ExecuteAsync(ReadOnlySpan{byte}, CancellationToken)" path="/exception"/>
    public ValueTask ExecuteAsync(ReadOnlySpan<byte> command, IBufferWriter<byte> reply, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(reply);
        if (WetwareTelemetry.Activities.HasListeners())
        {
            return new(TraceAsync(command.ToArray(), reply, cancellationToken));
        }

        var call = _sender.Add(command, reply, cancellationToken);
        return new(call, call.Version);
    }

    /// <summary>Answers a query linearizably: the state includes every command that completed before the call.</summary>
    /// <exception cref="WetwareException">The machine is unknown, has stopped or has thrown, or no quorum answered.</exception>
    public Task<byte[]> QueryAsync(ReadOnlySpan<byte> query, CancellationToken cancellationToken = default) =>
        AskAsync(Encode(query), isStale: false, cancellationToken);

    /// <summary>Answers a query from what one replica has, which may be behind. It needs no quorum.</summary>
    /// <exception cref="WetwareException">The machine is unknown, has stopped or has thrown, or no replica answered.</exception>
    public Task<byte[]> QueryStaleAsync(ReadOnlySpan<byte> query, CancellationToken cancellationToken = default) =>
        AskAsync(Encode(query), isStale: true, cancellationToken);

    private static byte[] Encode(ReadOnlySpan<byte> query)
    {
        PeerText.Require("a query", query.Length, ExceededLimit.Of(MachineLimits.CommandBytesMax));
        return new MachineRequest(MachineRequestKind.Query).Encode(query);
    }

    private async Task<byte[]> TraceAsync(byte[] command, IBufferWriter<byte>? reply, CancellationToken cancellationToken)
    {
        using var span = WetwareTelemetry.Activities.StartActivity($"execute {Name}", ActivityKind.Client);
        span?.SetTag("wetware.machine.name", Name);
        try
        {
            var call = _sender.Add(command, reply, cancellationToken);
            return await new ValueTask<byte[]>(call, call.Version).ConfigureAwait(false);
        }
        catch (WetwareException failure)
        {
            span?.SetStatus(ActivityStatusCode.Error, failure.Message).SetTag("error.type", failure.Reason.ToString());
            throw;
        }
    }

    private async Task<byte[]> AskAsync(byte[] request, bool isStale, CancellationToken cancellationToken)
    {
        var (reply, _) = await _calls.SendAsync(request, isStale, cancellationToken).ConfigureAwait(false);
        var status = (MachineStatus)reply.Span[0];
        return status == MachineStatus.Ok ? reply[1..].ToArray() : throw _calls.Failure(status, reply.Span[1..], isQuery: true);
    }
}
