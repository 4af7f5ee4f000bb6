using System.CommandLine;
using Wetware.Core.Text;

namespace Wetware.Cli.Demo;

/// <summary><c>ww demo</c>: three nodes crawl a site while their leader is killed and restarted.</summary>
internal static class DemoCommand
{
    public static Command Create()
    {
        var site = new Option<string?>("--site")
        {
            Description = "A folder to serve and crawl, or the URL of a running site. [default: the site that ships with ww]",
            HelpName = "folder|url",
        };
        var data = new Option<string?>("--data")
        {
            Description = "Folder for the nodes' data, which remains afterwards. [default: a temporary folder, removed on success]",
            HelpName = "folder",
        };
        var pages = new Option<ulong>("--pages")
        {
            Description = "Largest number of distinct URLs.",
            HelpName = "count",
            DefaultValueFactory = _ => 100_000,
        };
        var delay = new Option<uint>("--delay")
        {
            Description =
                "Time between two requests to the site; a bare number is milliseconds. Without a delay, requests run in parallel.",
            HelpName = "time",
            CustomParser = static result =>
                SharedOptions.Read("--delay", result, static text =>
                    DurationText.Parse(text, TimeSpan.FromMilliseconds(1)) is { TotalMilliseconds: >= 0 and <= uint.MaxValue and var time }
                        ? (uint)Math.Ceiling(time)
                        : throw new ValueException("a duration of 0 or more, such as 50ms", text)
                ) ?? 0,
        };
        pages.Validators.Add(static result =>
        {
            if (result.Tokens is [{ Value: "0" }])
            {
                result.AddError("--pages must be at least 1, not '0'.");
            }
        });
        var insecure = SharedOptions.Insecure();
        var json = SharedOptions.Json();
        var command = new Command(
            "demo",
            "Start three nodes, crawl a site with them, kill the leader halfway, and check that nothing is lost."
        )
        {
            site,
            data,
            pages,
            delay,
            insecure,
            json,
        };
        command.SetAction(
            async (parsed, cancellationToken) =>
            {
                // The nodes outlive a closed terminal, so the demo must stop them.
                using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
                using var hangup = Hangup.Handle(stop.Cancel);
                var demo = new DemoRun(parsed.GetValue(pages), parsed.GetValue(delay), parsed.GetValue(insecure), parsed.GetValue(json));
                return await demo.RunAsync(parsed.GetValue(site), parsed.GetValue(data), stop.Token);
            }
        );
        return command;
    }
}
