using Wetware.Core;
using Wetware.Protocol.Queues;

namespace Wetware.Client.Hosting;

/// <summary>When a batch is complete.</summary>
/// <param name="Size">The most messages.</param>
/// <param name="Wait">How long its first message waits for further ones.</param>
internal sealed record BatchOptions(int Size, TimeSpan Wait)
{
    /// <summary>The most messages of all running batches of a consumer. Each holds a slot and a lease.</summary>
    private const int MessagesMax = 16 * QueueLimits.LeaseCountMax;

    /// <summary>Long enough for a consumer that has been idle to lease a thousand messages by slow start.</summary>
    public static readonly TimeSpan WaitDefault = TimeSpan.FromMilliseconds(50);

    /// <exception cref="WetwareOptionsException">The message names the first invalid option.</exception>
    public void Validate(int concurrency)
    {
        if (Size is < 1 or > QueueLimits.LeaseCountMax)
        {
            throw new WetwareOptionsException($"the size of a batch must be between 1 and {QueueLimits.LeaseCountMax}");
        }

        if (Wait < TimeSpan.Zero || Wait > TimeSpan.FromHours(1))
        {
            throw new WetwareOptionsException("the wait for a batch must be between zero and one hour");
        }

        if (Size * concurrency > MessagesMax)
        {
            throw new WetwareOptionsException($"the size of a batch times Concurrency must be at most {MessagesMax}");
        }
    }
}
