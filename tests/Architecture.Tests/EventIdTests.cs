using System.Text.RegularExpressions;
using Wetware.Architecture.Tests.Code;

namespace Wetware.Architecture.Tests;

/// <summary>
/// An event id names one log message in all shipped code, so that an operator can filter by it. A message that declares no id gets one
/// from the generator, and is not checked.
/// </summary>
public partial class EventIdTests
{
    /// <summary>The ids that release 0.6.3 gave to two messages. They stay, because filters may use them. Add no more.</summary>
    private static readonly string[] ReleasedTwice =
    [
        "90: Cli/Log.cs Node/Runtime/Access/Log.cs",
        "91: Cli/Log.cs Node/Runtime/Access/Log.cs",
        "93: Cli/Log.cs Node/Runtime/Access/Log.cs",
        "94: Cli/Log.cs Node/Runtime/Access/Log.cs",
        "3120: Client/Client.Hosting/Consumers/HostedConsumer.cs Client/Client.Hosting/SingletonRunner.cs",
        "3121: Client/Client.Hosting/Consumers/HostedConsumer.cs Client/Client.Hosting/SingletonRunner.cs",
        "3122: Client/Client.Hosting/Consumers/HostedConsumer.cs Client/Client.Hosting/SingletonRunner.cs",
    ];

    [Fact]
    public void No_two_log_messages_share_an_id_except_those_that_were_released_so()
    {
        var shared =
            from source in Sources.All
            where char.IsUpper(source.Path[0])
            from message in Message().Matches(source.Text)
            group source.Path by int.Parse(message.Groups["id"].Value, System.Globalization.CultureInfo.InvariantCulture) into paths
            where paths.Count() > 1
            orderby paths.Key
            select $"{paths.Key}: {string.Join(' ', paths.Order(StringComparer.Ordinal))}";
        Assert.Equal(ReleasedTwice, shared);
    }

    [GeneratedRegex(@"\[LoggerMessage\((\s*|[^\]]*?\bEventId = )(?<id>\d+)", RegexOptions.ExplicitCapture, 10_000)]
    private static partial Regex Message();
}
