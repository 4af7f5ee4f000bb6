using Wetware.Client;
using Wetware.Core;
using Wetware.Host.Sessions;
using Wetware.Host.Startup;

namespace Wetware.Host;

/// <summary>
/// Checks the bearer tokens of <c>ww auth token</c>: whether the cluster admits their signer, and what its policy grants. Safe for
/// concurrent use.
/// </summary>
public sealed class BearerTokens
{
    private readonly NodeSupervisor _node;

    internal BearerTokens(NodeSupervisor node) => _node = node;

    /// <summary>
    /// Returns the account that signed a request's token, if that account has the given right, such as <c>queues.write=orders</c>.
    /// </summary>
    /// <param name="authorization">The value of the request's <c>Authorization</c> header.</param>
    /// <param name="service">The service of the right, such as <c>queues</c>.</param>
    /// <param name="action">The action of the right, such as <c>write</c>; empty for a service without actions.</param>
    /// <param name="name">The name of the resource to which the right applies, such as <c>orders</c>.</param>
    /// <exception cref="WetwareException">
    /// With the reason <c>Invalid</c> for a bad token, or <c>Denied</c> if the account is not admitted or lacks the right.
    /// </exception>
    public async Task<TokenAccount> AuthorizeAsync(string authorization, string service, string action, string name)
    {
        var run = await _node.WhenRunningAsync().ConfigureAwait(false);
        var token = LoginToken.Read(authorization, run.Options.Namespace, run.Options.Time);
        var rights = await run.Services.AdmitAsync(token.Account, token.Certificate).ConfigureAwait(false);
        Invariant.Check(rights.Account == token.Account);
        rights.Require(service, action, name);
        return new TokenAccount(token.Account, token.Certificate, rights.Describe(service));
    }

    /// <summary>
    /// Does work in a session of an account on this node, with only those rights that both <c>account.Grants</c> and this node's current
    /// policy allow.
    /// </summary>
    /// <param name="account">An account that a node of the cluster has authorized, now or earlier. The caller vouches for that.</param>
    /// <param name="work">The work. The session, and the programs that were started in it, end when the work ends.</param>
    /// <exception cref="WetwareException">With the reason <c>Denied</c> if the account is no longer admitted, or has no rights.</exception>
    public async Task<T> ImpersonateAsync<T>(TokenAccount account, Func<WetwareSession, Task<T>> work)
    {
        ArgumentNullException.ThrowIfNull(account);
        ArgumentNullException.ThrowIfNull(work);
        var services = (await _node.WhenRunningAsync().ConfigureAwait(false)).Services;
        using var session = (await services.LogInAsync(account.Peer, account.Certificate, account.Grants).ConfigureAwait(false)).Session;
        return await work(new WetwareSession(session)).ConfigureAwait(false);
    }
}
