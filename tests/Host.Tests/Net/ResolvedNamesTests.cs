using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Time.Testing;
using Wetware.Host.Platform.Net;

namespace Wetware.Host.Tests.Net;

public class ResolvedNamesTests
{
    private static readonly DnsEndPoint s_name = new("peer.invalid", 8822);
    private static readonly IPEndPoint s_address = new(IPAddress.Loopback, 8822);

    private readonly FakeTimeProvider _clock = new();
    private readonly ResolvedNames _names;
    private Task<IPAddress[]> _answer = Failure();
    private int _lookups;

    public ResolvedNamesTests() => _names = new(ResolveAsync, _clock);

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_name_without_addresses_is_looked_up_again_after_a_second(bool fails)
    {
        _answer = fails ? Failure() : Task.FromResult<IPAddress[]>([]);
        Assert.Null(_names.Find(s_name));
        _answer = Success();
        Assert.Null(FindAfter(milliseconds: 999));
        Assert.Equal(1, _lookups);

        // This call starts the lookup, and does not wait for it.
        _ = FindAfter(milliseconds: 1);
        Assert.Equal(s_address, _names.Find(s_name));
        Assert.Equal(2, _lookups);
    }

    [Fact]
    public void A_name_that_never_appears_gets_30_quick_retries_and_then_one_in_30_seconds()
    {
        _ = _names.Find(s_name);
        UseFor(seconds: 59);
        Assert.Equal(31, _lookups);
        UseFor(seconds: 31);
        Assert.Equal(33, _lookups);
    }

    [Fact]
    public void A_slow_lookup_is_not_repeated_each_second()
    {
        _answer = new TaskCompletionSource<IPAddress[]>().Task;
        UseFor(seconds: 29);
        Assert.Equal(1, _lookups);
    }

    [Fact]
    public void A_failed_lookup_keeps_the_old_address_for_another_30_seconds()
    {
        _answer = Success();
        _ = _names.Find(s_name);
        _answer = Failure();
        UseFor(seconds: 59);
        Assert.Equal(s_address, _names.Find(s_name));
        Assert.Equal(2, _lookups);
    }

    private static Task<IPAddress[]> Success() => Task.FromResult<IPAddress[]>([s_address.Address]);

    private static Task<IPAddress[]> Failure() => Task.FromException<IPAddress[]>(new SocketException((int)SocketError.HostNotFound));

    private Task<IPAddress[]> ResolveAsync(DnsEndPoint name)
    {
        _lookups++;
        return _answer;
    }

    private IPEndPoint? FindAfter(int milliseconds)
    {
        _clock.Advance(TimeSpan.FromMilliseconds(milliseconds));
        return _names.Find(s_name);
    }

    private void UseFor(int seconds)
    {
        for (var i = 0; i < 10 * seconds; i++)
        {
            _ = FindAfter(milliseconds: 100);
        }
    }
}
