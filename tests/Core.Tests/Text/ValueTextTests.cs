using System.Globalization;
using System.Net;
using Wetware.Core.Text;

namespace Wetware.Core.Tests.Text;

/// <summary>Each spelling with the value that it must have, or with the advice that it must get.</summary>
public sealed class ValueTextTests
{
    private const DateTimeStyles Utc = DateTimeStyles.AssumeUniversal;
    private const string Peer = "QmTui8eWGsSmxoQZgqkGVSL1jnbAjSoDzyjbJai3e9iQqR";
    private static readonly DateTimeOffset s_now = new(2026, 6, 1, 12, 0, 0, TimeSpan.Zero);

    [Theory]
    [InlineData(true, "true|TRUE|1|yes|Y|On| on |enabled")]
    [InlineData(false, "false|False|0|no|N|OFF|off\r|disabled")]
    public void Booleans(bool value, string texts) => Assert.All(texts.Split('|'), text => Assert.Equal(value, BooleanText.Parse(text)));

    [Theory]
    [InlineData(
        90,
        "90|90s|90 S|1.5m|1m30s|1 min 30 sec|00:01:30|0:1:30|PT1M30S|pt90s|+90|9e1|90_000ms|90,000ms|90000000us|90000000\u00b5s"
    )]
    [InlineData(300, "5m|5M|5min|5 minutes|00:05")]
    [InlineData(5_400, "1h30m|1H 30M|1.5h|90min|1 hour and 30 minutes|1 hour, 30 minutes|5 400 s|01:30|1:30:00")]
    [InlineData(172_800, "48:00:00|2d|2 days|48h|2.00:00:00|2:00:00:00|P2D|P1DT24H")]
    [InlineData(604_800, "1w|1 week|7d|168:00:00|P1W")]
    [InlineData(0.5, ".5|0.5s|500ms|00:00:00.5")]
    [InlineData(1.5, "1.500|1.500s")]
    [InlineData(-5, "-5s|-00:00:05")]
    [InlineData(0, "0|0s|00:00:00")]
    public void Durations(double seconds, string texts) =>
        Assert.All(texts.Split('|'), text => Assert.Equal(TimeSpan.FromSeconds(seconds), DurationText.Parse(text)));

    [Theory]
    [InlineData("0,5h", "write a decimal point: 0.5")]
    [InlineData("1,500s", "write 1500 or 1.500")]
    [InlineData("1h,5m|1h,|1h and|and 1h|1h 30 500ms 1s|0 500ms", "1h30m")]
    [InlineData("90:00", "write 90h00m or 90m00s")]
    [InlineData("1mo", "write days")]
    [InlineData("2 years", "write days")]
    [InlineData("99999999999d", "too long")]
    [InlineData("1798135200", "too long")]
    [InlineData("1e999", "too large")]
    [InlineData("0.00000001s", "too short")]
    [InlineData("| |h|1h30|30m1h|1m30m|1h-5m|--5|5 parsecs|P1M|P|PT|P1|PT1|00:61:00|1:2:3:4:5|00:00:01,5|1..5s|NaN|1 2|1_s|5s\0", "1h30m")]
    public void Durations_that_are_refused(string texts, string advice) => Refuses(texts, advice, static text => DurationText.Parse(text));

    [Fact]
    public void A_bare_number_has_the_unit_of_its_option() =>
        Assert.Equal(
            [250, 1000, 1000],
            "250|1s|1,000".Split('|').Select(static text => DurationText.Parse(text, TimeSpan.FromMilliseconds(1)).TotalMilliseconds)
        );

    [Theory]
    [InlineData(4_096, "4096|4096B|4096 bytes|4,096|4_096|4KiB|4ki|4 KIB|0x1000")]
    [InlineData(10_000_000, "10MB|10mb|10 Mb|10000kB|0.01GB|1e7|10,000,000|10 megabytes|10 000 kB")]
    [InlineData(10L << 20, "10MiB|10Mi|10mib|10 mebibytes|10,240KiB")]
    [InlineData(1L << 30, "1,024MiB|1,048,576KiB|1 024 MiB")]
    [InlineData(3L << 29, "1.5GiB|1,536.0MiB")]
    [InlineData(104_857, "0.1MiB")]
    public void Sizes(long bytes, string texts) => Assert.All(texts.Split('|'), text => Assert.Equal(bytes, SizeText.Parse<long>(text)));

    [Theory]
    [InlineData("10m|10M|10 m", "write 10MB for powers of 1,000, or 10MiB")]
    [InlineData("1,5GiB", "write a decimal point: 1.5")]
    [InlineData("1,500GB|1,500GiB", "write 1500 or 1.500")]
    [InlineData("4.096", "leave out separators of thousands: 4096")]
    [InlineData("8388608TiB", "the maximum is")]
    [InlineData("|MiB|1.5|0.0001KiB|10Mbit|1GiB1MiB|10XB|1,5", "64MiB")]
    public void Sizes_that_are_refused(string texts, string advice) => Refuses(texts, advice, static text => SizeText.Parse<long>(text));

    [Theory]
    [InlineData(1_000, "1000| 1000 |+1000|1,000|1_000|1e3|1k|1000.0|01000|0x3E8|1 000|1\u00a0000|1\u202f000|1'000")]
    [InlineData(1_000_000, "1 000 000|10,00,000")]
    [InlineData(-7, "-7|-0x7")]
    public void Whole_numbers(int number, string texts) =>
        Assert.All(texts.Split('|'), text => Assert.Equal(number, NumberText.Whole<int>(text)));

    [Theory]
    [InlineData("1.000|1.000.000", "leave out separators")]
    [InlineData("-1", "the minimum is 0")]
    [InlineData("4294967296", "the maximum is 4,294,967,295")]
    [InlineData(
        "|1,5|0,500|1,00|100,00,000|1,000,00,000|1.5|1m|1KiB|ten|1 00|1 0000|1000 000|1 000,000|0x|5-|1e-40|\u0663",
        "a whole number"
    )]
    public void Whole_numbers_that_are_refused(string texts, string advice) =>
        Refuses(texts, advice, static text => NumberText.Whole<uint>(text));

    [Fact]
    public void Fractions_have_a_decimal_point()
    {
        Assert.Equal([1.5, -0.25, 1e300, 1_000.5], "1.5|-.25|1e300|1,000.5".Split('|').Select(NumberText.Real<double>));
        Refuses("1,5", "write a decimal point: 1.5", static text => NumberText.Real<double>(text));
        Refuses("1,500|1.000,5|NaN|Infinity|1e999|", "a number such as", static text => NumberText.Real<double>(text));
    }

    [Theory]
    [InlineData("2026-12-24T18:00Z|2026-12-24t18:00:00z|2026-12-24 18:00|2026-12-24 18:00 UTC|2026-12-24T19:00+01:00|20261224T180000Z")]
    [InlineData("24.12.2026 18:00|12/24/2026 6:00 PM|24/12/2026, 18:00|24 Dec 2026 18:00|december 24, 2026 18:00|@1798135200")]
    [InlineData("Thu, 24 Dec 2026 18:00:00 GMT|2026/12/24 18:00|24.12.2026 19:00 +01:00|24-12-2026T18:00Z")]
    public void Dates(string texts) =>
        Assert.All(texts.Split('|'), static text =>
            Assert.Equal(new DateTimeOffset(2026, 12, 24, 18, 0, 0, TimeSpan.Zero), DateText.Parse(text, Utc))
        );

    [Theory]
    [InlineData("01/02/2026|1.2.2026 18:00|01-02-2026|18:00 01/02/2026|Friday 01/02/2026", "write 2026-01-02 or 2026-02-01")]
    [InlineData("|18:00|5m|2026-02-30|31/31/2026|tomorrow|2026|@99999999999999", "2026-12-24T18:00Z")]
    public void Dates_that_are_refused(string texts, string advice) => Refuses(texts, advice, static text => DateText.Parse(text, Utc));

    [Fact]
    public void A_moment_is_a_date_or_an_age()
    {
        Assert.All("90|1m30s|90s ago|1.5min".Split('|'), static text =>
            Assert.Equal(s_now.AddSeconds(-90), DateText.ParseMoment(text, s_now, Utc))
        );
        Assert.Equal(s_now, DateText.ParseMoment("2026-06-01T12:00Z", s_now, Utc));
        Assert.Equal(s_now, DateText.ParseMoment("June 1, 2026 12:00", s_now, Utc));
        Assert.Equal(s_now, DateText.ParseMoment("1 June 2026 12:00", s_now, Utc));
        Assert.Equal(s_now.AddHours(-12).AddDays(12), DateText.ParseMoment("13.06.2026", s_now, Utc));
        Refuses("1,5|1,5h|01/02|1/2/26|1798135200|-5m|soon", "or an age such as 5m", static text => DateText.ParseMoment(text, s_now, Utc));
    }

    [Theory]
    [InlineData("/ip4/127.0.0.1/tcp/2020", "127.0.0.1:2020|LocalHost:2020|2020|tcp://127.0.0.1:2020/| /IP4/127.0.0.1/TCP/2020 ")]
    [InlineData("/ip4/127.0.0.1/tcp/8822", "localhost|127.0.0.1")]
    [InlineData("/ip4/0.0.0.0/tcp/2020", ":2020|0.0.0.0:2020")]
    [InlineData("/ip6/::1/tcp/2020", "[::1]:2020")]
    [InlineData("/ip6/::1/tcp/8822", "::1|[::1]")]
    [InlineData("/dns/node-1.example.org/tcp/8822", "Node-1.example.org|node-1.example.org:8822")]
    [InlineData("/ip4/10.0.0.1/tcp/1/p2p/" + Peer, "10.0.0.1:1/p2p/" + Peer + "|/ip4/10.0.0.1/tcp/1/P2P/" + Peer)]
    [InlineData("/unix/run/WW.sock", "unix:///run/WW.sock|unix:/run/WW.sock|/UNIX/run/WW.sock")]
    public void Addresses(string multiaddr, string texts) =>
        Assert.All(texts.Split('|'), text =>
            Assert.Equal(multiaddr, AddressText.TryParse(text, IPAddress.Any, out var one, out var error) ? one.ToString() : error)
        );

    [Theory]
    [InlineData(
        "|:|host:|host:65536|host:http|127.1|010.0.0.1:1|0x7f000001|1.2.3.256|::1:2020|[::1|[host]:1|a b|a..b|-a|http://host:1|ip4/1.2.3.4/tcp/1|u@h:1"
    )]
    public void Addresses_that_are_refused(string texts) => Assert.All(texts.Split('|'), static text =>
        {
            Assert.False(AddressText.TryParse(text, IPAddress.Any, out _, out var error));
            Assert.Contains("127.0.0.1:8822", error, StringComparison.Ordinal);
        });

    [Fact]
    public void Lists() => Assert.Equal(["a", "b c", "d"], ListText.Split(" a,b c ,\r\nd,"));

    private static void Refuses(string texts, string advice, Action<string> parse) => Assert.All(texts.Split('|'), text =>
        {
            var message = Assert.Throws<ValueException>(() => parse(text)).Message;
            Assert.Contains($"'{text}'", message, StringComparison.Ordinal);
            Assert.Contains(advice, message, StringComparison.Ordinal);
        });
}
