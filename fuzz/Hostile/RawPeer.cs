using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Wetware.Capnp;
using Wetware.Client.Net;
using Wetware.Core;
using Wetware.Core.Identity;
using Wetware.Core.Multiformats;
using Wetware.Protocol.Wire;
using Wetware.Rpc.Transport;
using Wetware.Rpc.Vat.Generated;
using Exception = System.Exception;
using Message = Wetware.Rpc.Vat.Generated.Message;

namespace Wetware.Fuzz.Hostile;

/// <summary>
/// A peer with a valid key that sends any bytes and any messages over TLS. It keeps no state of the protocol, so that it can break each
/// rule.
/// </summary>
internal sealed class RawPeer : IDisposable
{
    public const string Namespace = "ww";

    /// <summary>The RPC question id of the login. No Finish message is sent for it, so later calls can address its result.</summary>
    public const uint LoginQuestion = 1;

    private const int BatchBytes = 64 * 1024;
    private static readonly TimeSpan s_validity = TimeSpan.FromDays(1);

    private readonly PeerKey _key = PeerKey.Create();
    private readonly X509Certificate2 _certificate;
    private readonly FrameAssembler _frames = new(Wetware.Rpc.Limits.FrameBytesMax);
    private SslStream? _stream;
    private byte[] _server = [];

    /// <summary>The peer id of the attacked node. Valid after the login.</summary>
    public PeerId Node { get; private set; }

    /// <summary>The RPC import id of the node's relay service. Valid after the login.</summary>
    public uint Relay { get; private set; }

    private RawPeer() =>
        _certificate = PeerCertificate.Create(_key, DateTimeOffset.UtcNow - s_validity, DateTimeOffset.UtcNow + s_validity);

    /// <summary>Connects to a node.</summary>
    public static async Task<RawPeer> ConnectAsync(string address, CancellationToken end)
    {
        var peer = new RawPeer();
        try
        {
            var socket = await DialAsync(address, end).ConfigureAwait(false);
            peer._stream = new SslStream(new NetworkStream(socket, ownsSocket: true));
            var options = new SslClientAuthenticationOptions
            {
                TargetHost = "",
                EnabledSslProtocols = SslProtocols.Tls13,
                ApplicationProtocols = [new SslApplicationProtocol($"ww/1/{Namespace}")],
                ClientCertificateContext = SslStreamCertificateContext.Create(peer._certificate, null, offline: true),
                RemoteCertificateValidationCallback = (_, shown, _, _) => (peer._server = shown!.GetRawCertData()).Length > 0,
            };
            await peer._stream.AuthenticateAsClientAsync(options, end).ConfigureAwait(false);
            return peer;
        }
        catch
        {
            peer.Dispose();
            throw;
        }
    }

    /// <summary>Opens a TCP connection to a node.</summary>
    public static async Task<Socket> DialAsync(string address, CancellationToken end)
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            await socket.ConnectAsync(EndPointOf(address), end).ConfigureAwait(false);
            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    public static IPEndPoint EndPointOf(string address) => (IPEndPoint)Endpoints.ToEndPoint(Multiaddr.Parse(address))!;

    /// <summary>Logs in. Afterwards, <see cref="LoginQuestion"/> stands for the session.</summary>
    public async Task LogInAsync(bool asPeer, CancellationToken end)
    {
        await SendAsync(0, 1, static (message, _) => message.InitBootstrap().QuestionId = 0, end).ConfigureAwait(false);
        await SendAsync(
                LoginQuestion,
                1,
                (message, id) =>
                {
                    var parameters = Messages.FillCall(message, id, 0, Terminal.TypeId, 0);
                    var login = parameters.Content.InitStruct(new StructSize(1, 1));
                    login.GetPointer(0).SetCapabilityIndex(0);
                    login.SetBool(0, asPeer);
                    var signer = parameters.InitCapTable(1)[0];
                    signer.SenderHosted = 0;
                },
                end
            )
            .ConfigureAwait(false);
        var binding = ChannelBinding.Of(server: _server, client: _certificate.RawData);
        var isIn = false;
        while (!isIn)
        {
            await ReceiveAsync(
                    message =>
                    {
                        if (message.Which == Message.Which.Call)
                        {
                            var challenge = message.Call.Params.Content.GetStruct().GetPointer(0).GetData().Span;
                            var envelope = AuthEnvelope.Answer(_key, challenge, PeerId.None, Namespace, binding);
                            var question = message.Call.QuestionId;
                            _ = SendAsync(0, 1, (answer, _) => Messages.FillAnswer(answer, question, envelope), end);
                        }
                        else if (message.Which == Message.Which.Return && message.Return.AnswerId == LoginQuestion)
                        {
                            isIn =
                                message.Return.Which == Return.Which.Results
                                    ? true
                                    : throw new AuthenticationException("the login was refused");
                            ReadSession(message.Return.Results);
                        }
                    },
                    end
                )
                .ConfigureAwait(false);
        }
    }

    /// <summary>Makes the calls that lead to an object, without waiting for their results.</summary>
    public async Task GoAsync(Ways.Way way, CancellationToken end)
    {
        for (var i = 0; i < way.Steps.Length; i++)
        {
            var (step, target) = (way.Steps[i], LoginQuestion + (uint)i);
            await SendAsync(
                    target + 1,
                    1,
                    (message, id) => step.Fill(FillCall(message, id, target, step.Path, step.InterfaceId, step.Method).Content, this),
                    end
                )
                .ConfigureAwait(false);
        }
    }

    /// <summary>Fills in a call of an object in the answer to a question, or of the relay if there is no path.</summary>
    /// <returns>Its parameters.</returns>
    public Payload.Builder FillCall(Message.Builder message, uint id, uint question, ushort[]? path, ulong interfaceId, ushort method) =>
        path is null
            ? Messages.FillCallOfImport(message, id, Relay, interfaceId, method)
            : Messages.FillCall(message, id, question, interfaceId, method, path);

    /// <summary>Sends <c>count</c> messages. <c>fill</c> gets each with its number, counted from <paramref name="first"/>.</summary>
    public async Task SendAsync(uint first, int count, Action<Message.Builder, uint> fill, CancellationToken end)
    {
        using var message = new MessageBuilder();
        using var batch = new MemoryStream();
        for (var i = 0; i < count; i++)
        {
            message.Reset();
            fill(message.InitRoot<Message.Builder>(), first + (uint)i);
            batch.Write(message.ToArray());
            if (batch.Length > BatchBytes || i == count - 1)
            {
                await SendBytesAsync(batch.GetBuffer().AsMemory(0, (int)batch.Length), end).ConfigureAwait(false);
                batch.SetLength(0);
            }
        }
    }

    /// <summary>Sends any bytes.</summary>
    public async Task SendBytesAsync(ReadOnlyMemory<byte> bytes, CancellationToken end) =>
        await _stream!.WriteAsync(bytes, end).ConfigureAwait(false);

    /// <summary>Drops everything that arrives until the connection ends.</summary>
    public async Task DropAllAsync(CancellationToken end)
    {
        var buffer = new byte[BatchBytes];
        try
        {
            while (await _stream!.ReadAsync(buffer, end).ConfigureAwait(false) > 0)
            {
                // Only the node's memory matters.
            }
        }
        catch (Exception failure) when (IsLost(failure))
        {
            // The connection is lost. The task that sends will notice that too.
        }

        // A send would otherwise wait for a node that reads no more.
        _stream!.Close();
    }

    /// <summary>Whether an exception says that the node closed the connection, or that the attack has ended.</summary>
    public static bool IsLost(Exception failure) =>
        failure
            is IOException
                or SocketException
                or ObjectDisposedException
                or OperationCanceledException
                or AuthenticationException
                or InvalidOperationException;

    public void Dispose()
    {
        _stream?.Dispose();
        _frames.Drop();
        _certificate.Dispose();
        _key.Dispose();
    }

    private void ReadSession(Payload.Reader results)
    {
        var session = results.Content.GetStruct().GetPointer(0).Get<Session.Reader>();
        Node = PeerId.TryFromBytes(session.Local.Peer.Utf8, out var node) ? node : PeerId.None;
        foreach (var extra in session.Extra)
        {
            if (extra.Name.ToString() == Circuit.ServiceName && extra.Raw.GetPointer(1).TryGetCapabilityIndex(out var index))
            {
                Relay = results.CapTable[(int)index].SenderHosted;
            }
        }
    }

    private async Task ReceiveAsync(Action<Message.Reader> take, CancellationToken end)
    {
        var count = await _stream!.ReadAsync(_frames.Free, end).ConfigureAwait(false);
        if (count == 0)
        {
            throw new EndOfStreamException("the node closed the connection");
        }

        _frames.Filled(count);
        var reader = new MessageReader();
        while (_frames.TryTake(out var frame))
        {
            reader.Open(frame!.Bytes.AsMemory(0, frame.Length));
            take(reader.GetRoot<Message.Reader>());
            frame.Release();
        }
    }
}
