using Wetware.Protocol.Members;

namespace Wetware.Client;

/// <summary>
/// Shows and raises the cluster level (the version of the replicated behaviour and data format), through any node.
/// Safe for concurrent use. Every method throws <see cref="Core.WetwareException"/> if the node refuses the call or is lost.
/// </summary>
public sealed class UpgradeClient
{
    private readonly ISessionSource _source;

    internal UpgradeClient(ISessionSource source) => _source = source;

    /// <summary>Returns the active level, and the release of each member.</summary>
    public Task<UpgradeStatus> StatusAsync(CancellationToken cancellationToken = default) => AskAsync(finalize: false, cancellationToken);

    /// <summary>
    /// Takes the cluster to the highest level that a member supports. It is refused until every member runs and supports that level.
    /// Afterwards, releases that do not support it can neither join nor open a data folder. Repeating it has no effect.
    /// </summary>
    /// <returns>The status after the change.</returns>
    public Task<UpgradeStatus> FinalizeAsync(CancellationToken cancellationToken = default) => AskAsync(finalize: true, cancellationToken);

    private Task<UpgradeStatus> AskAsync(bool finalize, CancellationToken cancellationToken) =>
        _source.CallAsync(
            async services =>
            {
                using var answer = services.Members.Upgrade(finalize, cancellationToken);
                return UpgradeStatus.Read((await answer.ConfigureAwait(false)).Status);
            },
            cancellationToken
        );
}
