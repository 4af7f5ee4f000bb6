using System.Globalization;
using System.Text.Json;
using System.Text.RegularExpressions;
using Wetware.Cli.Tests.Programs;
using Wetware.Core.Text;
using Wetware.Samples.Scheduler;
using Wetware.Testing;
using YamlDotNet.Core;
using YamlDotNet.Serialization;

namespace Wetware.Cli.Tests.Deployment;

/// <summary>The arguments and variables of the containers, read by the parsers of their programs. No program listens.</summary>
public sealed class ContainerTests : IDisposable
{
    private const string Authority = "QmTui8eWGsSmxoQZgqkGVSL1jnbAjSoDzyjbJai3e9iQqR";
    private static readonly string[] s_image = File.ReadAllLines(Path.Combine(Conformance.Root, "deploy", "Dockerfile"));
    private readonly Folder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void The_scheduler_of_the_compose_file_accepts_its_arguments()
    {
        var entry = s_image.Single(static line => line.StartsWith("ENTRYPOINT [\"scheduler\"", StringComparison.Ordinal));
        var command = (List<object>)Find(Read("compose.yaml")[0], "services", "scheduler", "command");
        string[] arguments = [.. JsonSerializer.Deserialize<string[]>(entry["ENTRYPOINT".Length..])![1..], .. command.Cast<string>()];
        Assert.Equal(2, SchedulerOptions.Parse(arguments).Workers);
        Assert.Throws<FormatException>(() => SchedulerOptions.Parse([.. arguments.Where(static text => text != "--anonymous")]));
    }

    [Theory]
    [InlineData("node1")]
    [InlineData("node2")]
    [InlineData("node3")]
    [Long]
    public async Task A_node_of_the_compose_file_accepts_its_options(string name)
    {
        var service = (Dictionary<object, object>)Find(Read("compose.yaml")[0], "services", name);
        var variables = ((Dictionary<object, object>)service["environment"]).Select(static pair => ((string)pair.Key, (string)pair.Value));
        var arguments = ((List<object>?)service.GetValueOrDefault("command") ?? ["start"]).Cast<string>().ToArray();
        Assert.Equal("start", arguments[0]);
        await CheckAsync(variables, arguments[1..]);
    }

    [Theory]
    [Long]
    [InlineData("kubernetes/wetware.yaml")]
    [InlineData("kubernetes/ephemeral.yaml")]
    public async Task A_pod_accepts_its_options_and_fits_in_its_memory_limit(string file)
    {
        const long RuntimeBytes = 256 << 20;
        var container = ((List<object>)Find(Read(file)[^1], "spec", "template", "spec", "containers"))[0];
        var variables = ((List<object>)Find(container, "env"))
            .Cast<Dictionary<object, object>>()
            .ToDictionary(
                static one => (string)one["name"],
                static one => ((string?)one.GetValueOrDefault("value") ?? Authority).Replace("$(", "").Replace(")", "")
            );
        var heap = long.Parse(variables["DOTNET_GCHeapHardLimit"][2..], NumberStyles.HexNumber, CultureInfo.InvariantCulture);
        var programs = SizeText.Parse<long>(variables["WW_PROCESSES_TOTAL_MEMORY_BYTES_MAX"]);
        Assert.InRange(heap + programs + RuntimeBytes, 0, SizeText.Parse<long>((string)Find(container, "resources", "limits", "memory")));
        variables.Remove("WW_IDENTITY_FILE");
        await CheckAsync(variables.Select(static pair => (pair.Key, pair.Value)), []);
    }

    /// <summary>The controller's rolling update of parallel pods deletes one while another is down (kubernetes/kubernetes#96218).</summary>
    [Fact]
    public void No_controller_stops_a_pod_while_another_is_down()
    {
        Assert.Equal("OnDelete", Find(Read("kubernetes/wetware.yaml")[^1], "spec", "updateStrategy", "type"));
        Assert.Equal("0", Find(Read("kubernetes/ephemeral.yaml")[^1], "spec", "strategy", "rollingUpdate", "maxUnavailable"));
    }

    /// <summary>
    /// These systemd settings would block openat2 for cached reads, executable memory for the compilers, and sched_setattr for programs.
    /// </summary>
    [Theory]
    [InlineData("RestrictSUIDSGID")]
    [InlineData("DynamicUser")]
    [InlineData("MemoryDenyWriteExecute")]
    [InlineData("RestrictRealtime")]
    [InlineData("SystemCallFilter")]
    public void The_systemd_unit_allows_the_system_calls_of_the_fast_paths(string setting) =>
        Assert.DoesNotContain(File.ReadAllLines(Path.Combine(Conformance.Root, "deploy", "systemd", "ww.service")), line =>
            line.StartsWith(setting + "=", StringComparison.Ordinal)
        );

    private static List<object> Read(string file) =>
        [
            .. Regex
                .Split(File.ReadAllText(Path.Combine(Conformance.Root, "deploy", file)), "^---$", RegexOptions.Multiline, Patience.Limit)
                .Select(static text => new Deserializer().Deserialize(new MergingParser(new Parser(new StringReader(text))))!),
        ];

    private static object Find(object node, params string[] path) =>
        path.Aggregate(node, static (map, key) => ((Dictionary<object, object>)map)[key]);

    private async Task CheckAsync(IEnumerable<(string Name, string Value)> variables, string[] arguments)
    {
        var ofImage = s_image
            .Single(static line => line.StartsWith("ENV WW_", StringComparison.Ordinal))
            .Split(' ')[1..]
            .Select(static pair => (pair.Split('=')[0], pair.Split('=')[1]));
        (string, string)[] all = [.. ofImage, .. variables.Where(static one => one.Name.StartsWith("WW_", StringComparison.Ordinal))];
        await File.WriteAllTextAsync(_folder.File("secret"), Core.Identity.ClusterSecret.Generate(), TestContext.Current.CancellationToken);
        all = Array.ConvertAll(all, one => one.Item2 == "/keys/secret" ? (one.Item1, _folder.File("secret")) : one);
        (await Ww.RunAsync(all, ["config", "check", "--data", _folder.File("data"), .. arguments])).Succeeded();
    }
}
