using System.Runtime.CompilerServices;
using Microsoft.Extensions.Time.Testing;
using Wetware.Client;
using Wetware.Protocol.Queues;

namespace Wetware.Host.Tests.Queues;

/// <summary>A program that keeps the token of a lease, and not the lease.</summary>
public class LostTokenTests
{
    [Fact]
    public async Task The_token_fires_when_the_renewals_end()
    {
        var renewer = new LeaseRenewer(null!, new QueueId(1), TimeSpan.FromSeconds(30), new FakeTimeProvider());
        var lost = LeaseAndForget(renewer);
        GC.Collect();
        await renewer.RenewAsync(TimeSpan.MaxValue);
        Assert.True(lost.IsCancellationRequested);
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private static CancellationToken LeaseAndForget(LeaseRenewer renewer) => new Lease(null!, renewer, default).Lost;
}
