using System.Globalization;
using System.Net;
using FsCheck.Fluent;
using Wetware.Core.Text;
using Wetware.Testing;

namespace Wetware.Core.Tests.Text;

/// <summary>Any text is refused with an explanation, or gives a value that can be written and read again.</summary>
public sealed class ValueTextFuzzTests
{
    private const string Numbers = "0|1|12|48|500|2026|99999999999999999999999999999|.|,|_|-|+| |e|e27|e-30|0x|\0|\u00a0|\u0663|\ud800";

    [Fact]
    public void Durations() => Fuzz("ms|s|1m|2h|d|w|\u00b5s|:|:00|P|PT|T| and |1.", static text =>
        {
            // Only TimeSpan's own notation can express more than 100 years, so such a duration need not survive the round trip.
            var time = DurationText.Parse(text);
            Assert.True(Math.Abs(time.Days) > 11_000 || DurationText.Parse(DurationText.Format(time)) == time);
        });

    [Fact]
    public void Sizes() => Fuzz("B|k|M|i|MiB|PB|s|bytes|,024|'", static text =>
        {
            var bytes = SizeText.Parse<long>(text);
            Assert.Equal(bytes, SizeText.Parse<long>(SizeText.Format(bytes)));
        });

    [Fact]
    public void Whole_numbers() => Fuzz("k|ff|,000|'", static text =>
        {
            var number = NumberText.Whole<long>(text);
            Assert.Equal(number, NumberText.Whole<long>(number.ToString(CultureInfo.InvariantCulture)));
        });

    [Fact]
    public void Moments() => Fuzz("0001-01-01|9999-12-31|24.12.|/|T|Z|UTC| 23:59|+14:00|@|Dec|Mon|d| ago", static text =>
        {
            var date = DateText.ParseMoment(text, DateTimeOffset.UnixEpoch, DateTimeStyles.AssumeUniversal);
            Assert.Equal(date, DateText.Parse(date.ToString("O", CultureInfo.InvariantCulture), DateTimeStyles.AssumeUniversal));
        });

    [Fact]
    public void Addresses() =>
        Fuzz("127.0.0.1|::1|[|]|[::1]|:|:80|/|%|a|localhost|tcp://|unix:/|/ip4/|/IP6/|/dns/|/tcp/|/unix|/p2p|/p2p-circuit", static text =>
        {
            if (AddressText.TryParse(text, IPAddress.Any, out var address, out var error))
            {
                Assert.True(AddressText.TryParse(address.ToString(), IPAddress.Any, out var again, out error), error);
                Assert.Equal(address, again);
            }
            else
            {
                Assert.NotEmpty(error);
            }
        });

    private static void Fuzz(string pieces, Action<string> read) =>
        Property.Check(
            Gen.Elements($"{Numbers}|{pieces}".Split('|')),
            chosen =>
            {
                var text = string.Concat(chosen);
                try
                {
                    read(text);
                }
                catch (ValueException failure)
                {
                    // The error must quote the input. Otherwise, it came from parsing the formatted value, which must always succeed.
                    Assert.Contains($"'{text}'", failure.Message, StringComparison.Ordinal);
                }
            },
            cases: 2_000,
            steps: 6
        );
}
