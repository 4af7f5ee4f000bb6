using System.Text.RegularExpressions;
using Wetware.Architecture.Tests.Code;

namespace Wetware.Architecture.Tests;

/// <summary>The rules of ARCHITECTURE.md for the inside of a node.</summary>
public class RuntimeTests
{
    [Fact]
    public void Replication_knows_no_queue_and_no_other_service()
    {
        string[] above = ["Wetware.Queue", "Wetware.Protocol.Queues", "Wetware.Host.Services", "Wetware.Host.Control"];
        var replication = CodeGraph.Instance.TypeUses().Where(static type => type.Key.Namespace == "Wetware.Host.Replication").ToList();

        Assert.NotEmpty(replication);
        Assert.Empty(
            from type in replication
            from used in type.Value
            where above.Any(name => used.Namespace?.StartsWith(name, StringComparison.Ordinal) == true)
            select $"{type.Key.Name} uses {used.Name}"
        );
    }

    [Fact]
    public void One_place_tells_the_machines_apart() =>
        Assert.Equal(["RequestTargets"], FilesWith(@"MachineRequest\.IsIn\b").Except(["MachineServer", "MachineReplica"]));

    /// <summary><c>BootFinder</c> and <c>BootWatch</c> are exempt, because they are used without a node.</summary>
    [Fact]
    public void Only_the_options_name_the_clock_of_the_system() =>
        Assert.Equal(
            ["RuntimeOptions"],
            FilesWith(@"TimeProvider\.System|\.UtcNow\b|TickCount|new Timer\(").Except(["BootFinder", "BootWatch"])
        );

    /// <summary><c>Descriptors</c> is exempt, because it opens a socket only to test whether the process has a free descriptor.</summary>
    [Fact]
    public void Sockets_and_names_come_from_the_network_of_the_environment() =>
        Assert.Equal(
            ["NodeNetwork"],
            FilesWith(@"\b(SocketType\.|Dns\.|RpcListener\.Listen|GetAllNetworkInterfaces|GetIPGlobalProperties)").Except(["Descriptors"])
        );

    [Fact]
    public void Files_come_from_the_folder_of_the_environment()
    {
        string[] folder = ["DataFolder", "FolderHistory", "FolderModes", "SmallFile"];
        string[] sharedWithOfflineTools = ["ConsensusStore", "BlockFolder", "BlockFile", "FolderFiles"];
        string[] outsideTheFolder = ["AccessLayer", "CertificateWatch", "FileStamp", "PolicyReader", "NodeNetwork"];
        Assert.Equal(["NodeEnvironment"], FilesWith(@"[oO]ptions\.DataFolder"));
        Assert.Empty(FilesWith(@"[oO]ptions\.DataFolder", "Node/Modules/"));
        Assert.Empty(
            FilesWith(@"[ (!]((Private|Atomic|Text)?File\.[A-Z]|Directory\.(Exists|Create|Delete|Enumerate|Get|Move)|FileStream|FileInfo)")
                .Except([.. folder, .. sharedWithOfflineTools, .. outsideTheFolder, "RuntimeOptions"])
        );
    }

    [Fact]
    public void No_module_sees_a_layer_or_a_loop() =>
        Assert.Empty(FilesWith(@"\b(\w+Layers?|NodeEnvironment|NodeRun|RaftLoop|RaftEvent|GossipLoop)\b", "Node/Modules/"));

    /// <summary><c>ReadIndexBatcher</c> is exempt, because the fields of its pooled requests are set again for each use.</summary>
    [Fact]
    public void No_part_is_wired_after_its_constructor() =>
        Assert.Empty(FilesWith(@"= null!;|\b(Func|Action|Lazy)\b.*\{ get; (private )?set; \}").Except(["ReadIndexBatcher"]));

    private static IEnumerable<string> FilesWith(string pattern, string folder = "Node/Runtime/") =>
        from source in Sources.All
        where
            source.Path.StartsWith(folder, StringComparison.Ordinal)
            && Regex.IsMatch(source.Text, pattern, RegexOptions.ExplicitCapture, TimeSpan.FromSeconds(10))
        select Path.GetFileNameWithoutExtension(source.Path);
}
