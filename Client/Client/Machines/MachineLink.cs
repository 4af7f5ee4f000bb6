using System.Runtime.CompilerServices;
using Wetware.Core.Threading;
using Wetware.Protocol.Machines;

namespace Wetware.Client;

/// <summary>
/// Sends requests to one state machine in the current incarnation of the cluster. A restore or recovery starts a new incarnation. Safe for
/// concurrent use.
/// </summary>
internal sealed class MachineLink(ISessionSource source, string name, bool isStale)
{
    private MachineSender? _sender;

    /// <summary>Sends a request until it has a reply. A command that may have taken effect is never sent to another incarnation.</summary>
    [AsyncMethodBuilder(typeof(PooledTaskBuilder<>))]
    public async ValueTask<MachineStatus> SendAsync(MachineCall call, CancellationToken cancellationToken)
    {
        while (true)
        {
            if (Volatile.Read(ref _sender) is not { HasEnded: false } sender)
            {
                // A race is harmless: if two senders are created at once, one of them serves only its own call.
                Volatile.Write(ref _sender, sender = new(new(source), name, isStale) { OutageMax = source.OutageMax });
            }

            try
            {
                return await sender.SendAsync(call, cancellationToken).ConfigureAwait(false);
            }
            catch (IncarnationException) when (sender.HasEnded)
            {
                // The cluster was restored or recovered. Retry, because the machine has the same name in the new incarnation.
            }
        }
    }
}
