using Wetware.Core;
using Wetware.Host.Platform.Settings;
using Wetware.Host.Sessions;

namespace Wetware.Host.Tests.Settings;

/// <summary>The options that can be given as text.</summary>
public class SettingTests
{
    private static readonly Type[] s_textual =
    [
        typeof(string),
        typeof(bool),
        typeof(int),
        typeof(long),
        typeof(ulong),
        typeof(TimeSpan),
        typeof(IReadOnlyList<string>),
        typeof(IReadOnlyDictionary<string, string>),
    ];

    [Fact]
    public void Every_option_that_can_be_written_as_text_is_a_setting()
    {
        var settings = WetwareOptions.Settings.Select(static setting => setting.Property).ToHashSet(StringComparer.Ordinal);
        var textual = typeof(WetwareOptions)
            .GetProperties(System.Reflection.BindingFlags.Public | System.Reflection.BindingFlags.Instance)
            .Where(property => s_textual.Contains(Nullable.GetUnderlyingType(property.PropertyType) ?? property.PropertyType))
            .Select(static property => property.Name);
        Assert.Empty(textual.Except(settings));
    }

    [Fact]
    public void Names_and_aliases_are_different()
    {
        string[] names = [.. WetwareOptions.Settings.SelectMany(static setting => setting.Aliases.Append("--" + setting.Name))];
        Assert.Equal(names.Length, names.Distinct(StringComparer.Ordinal).Count());
        Assert.Contains("--processes-memory-bytes-max", names);
    }

    [Fact]
    public void Written_settings_read_back()
    {
        foreach (var setting in WetwareOptions.Settings)
        {
            var texts = setting.Write(WetwareOptions.Default);
            if (texts.Count > 0)
            {
                var options = WetwareOptions.Changeable();
                Assert.Null(setting.Read(texts, out var value));
                setting.Set(options, value);
                Assert.Equal(texts, setting.Write(options));
            }
        }
    }

    [Fact]
    public void Options_that_exclude_each_other_are_named_for_their_sources()
    {
        var (peer, options) = ("QmTui8eWGsSmxoQZgqkGVSL1jnbAjSoDzyjbJai3e9iQqR", WetwareOptions.Default);
        WetwareOptions[] conflicts =
        [
            options with
            {
                Insecure = true,
                Allow = [peer],
            },
            options with
            {
                PolicyFile = "policy",
                Open = true,
            },
            options with
            {
                PolicyFile = "policy",
                Allow = [peer],
                SessionPolicy = SessionPolicies.Deny,
            },
            options with
            {
                Open = true,
                Authority = peer,
            },
            options with
            {
                ElectionTicks = 2,
            },
        ];
        foreach (var conflict in conflicts)
        {
            var failure = Assert.Throws<WetwareOptionsException>(conflict.Validate);
            Assert.NotEmpty(failure.Options);
            Assert.All(failure.Options, name => Assert.Contains(name, failure.Message, StringComparison.Ordinal));
        }
    }

    [Theory]
    [InlineData("90", 90_000)]
    [InlineData("1.5", 1_500)]
    [InlineData("500ms", 500)]
    [InlineData("5 m", 300_000)]
    [InlineData("2h", 7_200_000)]
    [InlineData("00:01:30", 90_000)]
    [InlineData("soon", null)]
    [InlineData("5 parsecs", null)]
    [InlineData("99999999999999999999999999999999d", null)]
    public void Durations(string text, int? milliseconds) =>
        Assert.Equal(milliseconds, (int?)((TimeSpan?)SettingText.Parse(typeof(TimeSpan?), text))?.TotalMilliseconds);

    [Theory]
    [InlineData("4096", 4_096L)]
    [InlineData("64MiB", 64L << 20)]
    [InlineData("0.5 GiB", 512L << 20)]
    [InlineData("8388608TiB", null)]
    [InlineData("1.5", null)]
    [InlineData("", null)]
    public void Sizes(string text, long? bytes) => Assert.Equal(bytes, (long?)SettingText.Parse(typeof(long), text));
}
