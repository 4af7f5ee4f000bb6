using System.Buffers;
using System.IO.Pipelines;
using System.Net;
using System.Net.Sockets;
using Wetware.Capnp;
using Wetware.Rpc.Vat.Generated;

namespace Wetware.Fuzz.Processes;

/// <summary>
/// A proxy for the unencrypted connections to one node. On request, it makes the parameters of one streaming call unreadable, in each
/// direction of each connection, and then counts the answers that come back. It passes on no datagram, so gossip uses connections too.
/// </summary>
internal sealed class StreamSpoiler : IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, Ports.Take());
    private readonly CancellationTokenSource _end = new();
    private readonly Lock _gate = new();
    private readonly List<Direction> _directions = [];
    private ulong _spoiled;

    public StreamSpoiler() => _listener.Start();

    public string Address => $"/ip4/127.0.0.1/tcp/{((IPEndPoint)_listener.LocalEndpoint).Port}";

    /// <summary>What has become of the calls after each spoiled one, since the last <see cref="Spoil"/>.</summary>
    public Outcome[] Outcomes
    {
        get
        {
            lock (_gate)
            {
                return [.. _directions.Select(static direction => direction.Outcome).OfType<Outcome>()];
            }
        }
    }

    /// <summary>Passes connections on to a node, until this object is disposed.</summary>
    public async Task ServeAsync(IPEndPoint node)
    {
        while (true)
        {
            _ = CarryAsync(await _listener.AcceptSocketAsync(_end.Token), node);
        }
    }

    /// <summary>Spoils the next call of an interface's method 0.</summary>
    public void Spoil(ulong interfaceId)
    {
        lock (_gate)
        {
            _spoiled = interfaceId;
            _directions.ForEach(static direction => direction.Clear());
        }
    }

    public void Dispose()
    {
        _end.Cancel();
        _listener.Dispose();
        _end.Dispose();
    }

    private async Task CarryAsync(Socket accepted, IPEndPoint node)
    {
        await using var dialer = new NetworkStream(accepted, ownsSocket: true);
        using var served = new TcpClient { NoDelay = true };
        await served.ConnectAsync(node, _end.Token);
        accepted.NoDelay = true;
        var (inward, outward) = (new Direction(isInward: true), new Direction(isInward: false));
        lock (_gate)
        {
            _directions.AddRange(inward, outward);
        }

        await Task.WhenAny(PumpAsync(dialer, served.GetStream(), inward, outward), PumpAsync(served.GetStream(), dialer, outward, inward));
    }

    private async Task PumpAsync(Stream from, Stream to, Direction forth, Direction back)
    {
        var input = PipeReader.Create(from);
        using var reader = new MessageReader();
        while (await input.ReadAsync(_end.Token) is { IsCompleted: false } read)
        {
            var rest = read.Buffer;
            for (var start = rest.Start; reader.TryRead(ref rest); start = rest.Start)
            {
                var frame = Spoils(reader.GetRoot<Message.Reader>(), forth, back)
                    ? Spoiled(reader)
                    : read.Buffer.Slice(start, rest.Start).ToArray();
                await to.WriteAsync(frame, _end.Token);
            }

            input.AdvanceTo(rest.Start, rest.End);
        }
    }

    private static byte[] Spoiled(MessageReader call)
    {
        using var copy = new MessageBuilder();
        copy.Root.Set(call.Root);
        copy.GetRoot<Message.Builder>().Call.Params.Content.SetData([0]);
        return copy.ToArray();
    }

    private bool Spoils(Message.Reader message, Direction forth, Direction back)
    {
        lock (_gate)
        {
            if (message.Which == Message.Which.Return)
            {
                back.Answered(message.Return);
            }

            return message.Which == Message.Which.Call && message.Call.InterfaceId == _spoiled && forth.Spoils(message.Call);
        }
    }

    /// <summary>The answers to the calls of one interface that went one way on one connection, from the spoiled call on.</summary>
    /// <param name="IsInward">Whether the calls went to the node of this proxy.</param>
    /// <param name="Failed">The calls that failed as the spoiled one did, including itself.</param>
    /// <param name="Streamed">The later streaming calls that succeeded.</param>
    /// <param name="Plain">The later plain calls that succeeded.</param>
    public sealed record Outcome(bool IsInward, int Failed, int Streamed, int Plain);

    private sealed class Direction(bool isInward)
    {
        /// <summary>Whether each open question is a streaming call.</summary>
        private readonly Dictionary<uint, bool> _open = [];
        private string? _error;

        public Outcome? Outcome { get; private set; }

        public void Clear()
        {
            _open.Clear();
            (Outcome, _error) = (null, null);
        }

        public bool Spoils(Call.Reader call)
        {
            var spoils = Outcome is null && call.MethodId == 0;
            if (spoils)
            {
                Outcome = new Outcome(isInward, 0, 0, 0);
            }

            if (Outcome is not null)
            {
                _open[call.QuestionId] = call.MethodId == 0;
            }

            return spoils;
        }

        public void Answered(Return.Reader answer)
        {
            if (Outcome is not { } before || !_open.Remove(answer.AnswerId, out var isStreaming))
            {
                return;
            }

            if (answer.Which == Return.Which.Results)
            {
                Outcome = isStreaming ? before with { Streamed = before.Streamed + 1 } : before with { Plain = before.Plain + 1 };
            }
            else if (answer.Which == Return.Which.Exception)
            {
                var reason = answer.Exception.Reason.ToString();
                _error ??= reason;
                Outcome = before with { Failed = before.Failed + (reason == _error ? 1 : 0) };
            }
        }
    }
}
