using Wetware.Core;
using Wetware.Host.Sessions;

namespace Wetware.Host.Services.Processes;

/// <summary>The number of programs that a session runs, and their limits. Guarded by the lock of the <see cref="ProcessTable"/>.</summary>
/// <param name="rights">The rights of the session's account; null for programs of the node itself.</param>
internal sealed class SessionBudget(SessionRights? rights = null)
{
    public int Processes { get; set; }

    public SessionRights? Rights => rights;

    public PeerId Account => rights?.Account ?? PeerId.None;

    /// <summary>Whether the programs are detached: the cluster keeps them running, and they do not end with a client's session.</summary>
    public bool IsDetached { get; init; }

    /// <summary>The limits of the account, in addition to those of the node.</summary>
    public ProgramLimits Limits { get; init; } = rights?.Programs ?? ProgramLimits.None;

    /// <summary>Whether this session can list and kill the programs of another. Only operators can do so for other accounts.</summary>
    public bool Controls(SessionBudget other) => rights is null || rights.IsOperator || other.Account == Account;
}
