using Wetware.Core;
using Wetware.Core.Identity;
using Wetware.Protocol.Wire;
using Wetware.Rpc;

namespace Wetware.Client.Net;

/// <summary>Signs a single login challenge with a key.</summary>
/// <param name="key">The key for the login.</param>
/// <param name="expected">The dialed server; <see cref="PeerId.None"/> if its id is unknown.</param>
/// <param name="ns">The expected namespace.</param>
/// <param name="binding">The binding of the connection.</param>
internal sealed class SignerServer(PeerKey key, PeerId expected, string ns, ChannelBinding binding) : Signer.IServer
{
    private int _isUsed;

    /// <summary>
    /// The server that the challenge named, if it differs from the dialed one; none otherwise. Without TLS, nothing else reveals that
    /// another peer has answered.
    /// </summary>
    public PeerId Other { get; private set; }

    public ValueTask SignAsync(CallContext<Signer.SignParams.Reader, Signer.SignResults.Builder> call)
    {
        if (Interlocked.Exchange(ref _isUsed, 1) != 0)
        {
            throw new RpcException("the signer has already been used");
        }

        try
        {
            call.Results.SetEnvelope(AuthEnvelope.Answer(key, call.Params.Challenge.Span, expected, ns, binding));
            return ValueTask.CompletedTask;
        }
        catch (InvalidDataException failure)
        {
            var server = AuthEnvelope.ServerOf(call.Params.Challenge.Span);
            Other = expected.IsNone || server == expected ? PeerId.None : server;
            throw new RpcException(failure.Message);
        }
    }
}
