using Wetware.Core;

namespace Wetware.Client;

/// <summary>
/// A request was not sent, because it belongs to another <see cref="Incarnation"/> than that of the client's node: the cluster was restored
/// or recovered since.
/// </summary>
/// <param name="own">The incarnation of the request.</param>
/// <param name="current">The incarnation of the node.</param>
/// <param name="consequence">The end of the message, which tells the caller what is lost or what to do.</param>
internal sealed class IncarnationException(ulong own, ulong current, string consequence)
    : WetwareException(
        FailureReason.Conflict,
        $"the cluster was restored or replaced (incarnation {Lineage.Text(current)} instead of {Lineage.Text(own)}); {consequence}"
    )
{
    /// <summary>
    /// Whether a failure was caused by a restore or recovery of the cluster. An earlier attempt of the request may have taken effect.
    /// </summary>
    public static bool HasCaused(Exception? failure) =>
        failure is not null && (failure is IncarnationException || HasCaused(failure.InnerException));
}
