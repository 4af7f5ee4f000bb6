using Microsoft.Extensions.Logging;
using Wetware.Client.Net;
using Wetware.Core;
using Wetware.Core.Identity;
using Wetware.Core.Threading;
using Wetware.Protocol;
using Wetware.Protocol.Wire;
using Wetware.Rpc;

namespace Wetware.Host.Sessions;

/// <summary>The login of one connection: asks for a proof of identity, and returns the services that the policy grants.</summary>
internal sealed class TerminalServer(
    NodeServices services,
    Action<SessionRights, Peering.Builder> letIn,
    Action<SessionRights, Peering.Builder> letElect,
    Action<Terminal.LoginResults.Builder> welcome,
    IAdmission admission,
    Func<PeerId, ValueTask<SessionRights>> rightsOf,
    Func<PeerId, SessionRights?> rightsBeforePolicy,
    ChannelBinding binding,
    Action<bool> loggedIn,
    ILogger logger,
    TimeProvider time
) : Terminal.IServer
{
    /// <summary>The maximum size of the grants that a login requests, in bytes. The reply repeats them in the session.</summary>
    private const int GrantsBytesMax = 32 << 10;

    /// <summary>
    /// How long a client can take to sign the login challenge. That is quick, because it has its private key in memory or in a signing
    /// agent.
    /// </summary>
    private static readonly TimeSpan s_signTimeout = TimeSpan.FromSeconds(5);

    public async ValueTask LoginAsync(CallContext<Terminal.LoginParams.Reader, Terminal.LoginResults.Builder> call)
    {
        var challenge = AuthEnvelope.NewChallenge(services.Node.Peer, services.Node.Namespace, binding);
        var login = await AskAsync(call.Params.Account, challenge, call.Cancellation).ConfigureAwait(false);
        var isForClient = !call.Params.Client.IsEmpty;
        var account = isForClient ? ReadClient(login, call.Params.Client.Span) : login;
        var refusal = admission.Refuse(account, call.Params.Certificate.Span, call.Params.AsPeer);
        refusal ??= RefuseRelease(call.Params);
        var grants = TextList.Read(call.Params.Grants, "the list of grants", ExceededLimit.Of(GrantsBytesMax));
        var isElection = call.Params.AsPeer && !isForClient && grants.SequenceEqual(SessionRequest.Founding.Grants, StringComparer.Ordinal);
        if (isElection && refusal is null && rightsBeforePolicy(account) is { } early)
        {
            AdmitToElection(early, call.Results);
            return;
        }

        var rights = refusal is null ? await rightsOf(account).ConfigureAwait(false) : null;
        if (rights is null || rights.IsNone)
        {
            refusal ??= $"{rights!.Rule} grants it nothing";
            Platform.Net.Metrics.ConnectionsRefused.Add(1);
            Log.LoginRefused(logger, account.ToString(), refusal);
            throw new RpcException($"login of peer {account} denied: {refusal}");
        }

        loggedIn(call.Params.AsPeer && !isForClient);
        using var session = services.Open(rights.Restrict(grants), call.Params.TextPeerIds);
        session.Write(call.Results.InitSession());
        if (call.Params.AsPeer && !isForClient)
        {
            letIn(rights, call.Results.InitPeering());
        }

        if (!isForClient)
        {
            welcome(call.Results);
        }
    }

    /// <summary>
    /// A client in another language sends no release, and is served. Release 0.1.0 and the builds before it send none either. They show by
    /// the size of their parameters, which have no room for it.
    /// </summary>
    private string? RefuseRelease(Terminal.LoginParams.Reader login)
    {
        var release = Protocol.Release.Read(login.Release);
        if (login.AsPeer)
        {
            return services.Node.Gate.Refuse(release);
        }

        var isEarly = login.Raw.StructSize is (0, 1) or (1, 4);
        return login.HasRelease || isEarly ? services.Node.Gate.RefuseClient(release) : null;
    }

    private void AdmitToElection(SessionRights rights, Terminal.LoginResults.Builder results)
    {
        loggedIn(false);
        using var session = services.Open(rights);
        session.Write(results.InitSession());
        letElect(rights, results.InitPeering());
    }

    /// <summary>
    /// Returns the client on whose behalf a node logs in. Only nodes may do that, because they are trusted to have authenticated the
    /// client.
    /// </summary>
    private PeerId ReadClient(PeerId node, ReadOnlySpan<byte> client) =>
        admission.Refuse(node, default, asNode: true) is { } refusal
            ? throw new RpcException($"peer {node} cannot log in for others: {refusal}")
        : PeerId.TryFromBytes(client, out var peer) ? peer
        : throw new RpcException("the peer id of the client is malformed");

    private async Task<PeerId> AskAsync(Signer.Client signer, byte[] challenge, CancellationToken cancellationToken)
    {
        using var limit = cancellationToken.WithTimeout(s_signTimeout, time);
        using var answer = signer.Sign(challenge, limit.Token);
        var results = await answer.ConfigureAwait(false);
        return AuthEnvelope.TryVerify(results.Envelope.Span, challenge, out var account, out var fault)
            ? account.Peer
            : throw new RpcException("login refused: " + fault);
    }
}
