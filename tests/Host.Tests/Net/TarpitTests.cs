using System.Net;
using Microsoft.Extensions.Time.Testing;
using Wetware.Host.Platform.Net;

namespace Wetware.Host.Tests.Net;

/// <summary>Floods of connections that fail.</summary>
public class TarpitTests
{
    private static readonly IPAddress s_flood = IPAddress.Parse("192.0.2.1");
    private readonly FakeTimeProvider _time = new();

    [Fact]
    public async Task Only_an_address_with_many_failures_waits_and_only_for_a_while()
    {
        var offenders = new Tarpit(_time);
        Assert.All(Enumerable.Range(0, Tarpit.FailuresAtOnce), _ => Assert.False(offenders.Failed(s_flood)));
        Assert.True(offenders.WaitAsync(s_flood, CancellationToken.None).IsCompleted);
        Assert.True(offenders.Failed(s_flood));
        Assert.False(offenders.Failed(s_flood));

        using var dismissal = new CancellationTokenSource();
        var (first, second) = (offenders.WaitAsync(s_flood, CancellationToken.None), offenders.WaitAsync(s_flood, dismissal.Token));
        Assert.False(first.IsCompleted);
        Assert.True(offenders.WaitAsync(IPAddress.Parse("192.0.2.2"), CancellationToken.None).IsCompleted);
        _time.Advance(Tarpit.Spacing);
        await first;
        Assert.False(second.IsCompleted);
        await dismissal.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => second);

        _time.Advance(Tarpit.Penalty);
        Assert.True(offenders.WaitAsync(s_flood, CancellationToken.None).IsCompleted);
    }

    [Fact]
    public void Addresses_that_have_recovered_make_room_for_others()
    {
        var offenders = new Tarpit(_time);
        Assert.All(Enumerable.Range(1, Tarpit.AddressesMax), i => offenders.Failed(new IPAddress(i)));
        Assert.DoesNotContain(true, Flood());
        _time.Advance(Tarpit.Penalty);
        Assert.Contains(true, Flood());

        bool[] Flood() => [.. Enumerable.Range(0, 2 * Tarpit.FailuresAtOnce).Select(_ => offenders.Failed(s_flood))];
    }
}
