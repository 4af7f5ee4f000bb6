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
            throw new RpcException(failure.Message);
        }
    }
}
