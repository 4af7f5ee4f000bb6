using Wetware.Core;
using Wetware.Protocol;
using Wetware.Rpc;

namespace Wetware.Client;

/// <summary>Determines the outcome of a command whose connection to its node was lost.</summary>
internal static class LostCommand
{
    /// <summary>Waits for the next node, to which the command can be sent again.</summary>
    /// <param name="source">Provides the next node.</param>
    /// <param name="services">The services of the lost node.</param>
    /// <param name="wasLost">Whether the node was known to be lost before the attempt.</param>
    /// <param name="lost">The failure of the attempt.</param>
    /// <param name="stop">Stops waiting.</param>
    /// <exception cref="WetwareException">There is no other node, and the outcome is unknown.</exception>
    public static async Task<Outcome> OutcomeAsync(
        PinnedSession source,
        GrantedServices services,
        bool wasLost,
        RpcException lost,
        CancellationToken stop
    )
    {
        try
        {
            return !await source.RenewAsync(services, stop).ConfigureAwait(false)
                    ? throw new WetwareException(FailureReason.OutcomeUnknown, source.Owner?.EndReason ?? lost.Message, lost)
                : wasLost && source.HasEnded ? Outcome.Dropped(lost.Message)
                : Outcome.Unknown(lost.Message);
        }
        catch (WetwareException failure) when (failure.Reason == FailureReason.Unavailable)
        {
            // There is no other node, but the lost one may have carried out the command.
            throw new WetwareException(FailureReason.OutcomeUnknown, failure.Message, failure);
        }
    }
}
