using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;
using Wetware.Architecture.Tests.Code;

namespace Wetware.Architecture.Tests;

/// <summary>Code that no program can reach must be removed, even if tests use it.</summary>
[Medium]
public partial class DeadCodeTests
{
    /// <summary>Entry points for tests and reflection, each with its reason. Properties that only tests read need no line here.</summary>
    private static readonly Dictionary<string, string> Seams = new(StringComparer.Ordinal)
    {
        ["Wetware.Core.Threading.PooledTaskBuilder.AwaitOnCompleted"] = "the compiler requires it of a builder",
        ["Wetware.Core.Threading.PooledTaskBuilder`1.AwaitOnCompleted"] = "the compiler requires it of a builder",
        ["Wetware.Testing.Disks.SimulatedDisk.CorruptAt"] = "the tests of the log damage a chosen byte",
        ["Wetware.Testing.Disks.SimulatedInode.Flip"] = "the tests of the log damage a chosen byte",
        ["Wetware.Host.Consensus.Proposals.Proposal..ctor"] = "the simulator proposes without the pool, which belongs to threads",
        ["Wetware.Client.IReturns`1.Wetware.Client.IReturns.FindMismatch"] = "only the commands of users inherit it",
        ["Wetware.Client.IReturns`1.Wetware.Client.IReturns.get_ReplyType"] = "only the commands of users inherit it",
        ["Wetware.Hosting.CapnpServer..ctor"] = "the service container creates it",
        ["Wetware.Hosting.LeakLog..ctor"] = "the service container creates it",
        ["Wetware.Membership.Gossip.Broadcast.PeerScores.Of"] = "tests compare what is held against a peer",
        ["Wetware.Membership.Gossip.GossipNode.Preload"] = "ten thousand simulated members start as if they knew each other",
        ["Wetware.Rpc.RpcConnection.Describe"] = "a test that finds a leak says what is left",
    };

    [Fact]
    public void Every_internal_member_is_used_by_what_ships()
    {
        // The schema compiler has no public members. Its users are two programs: ww and the code generator.
        var tools = Words("Cli/Schemas/", "Rpc/Generator/");
        var cli = Words("Cli/");
        var pooled = Sources
            .All.SelectMany(static source => Pooled().Matches(source.Text))
            .Select(static match => match.Groups["type"].Value)
            .ToHashSet();
        var live = new Liveness(CodeGraph.Instance, method => (
                method.Module.Name == "Wetware.Compiler.dll"
                && tools.Contains(method.DeclaringType!.Name)
                && (method.IsConstructor || tools.Contains(method.Name.Split('_')[^1]))
            )
            || (method.DeclaringType is { Namespace: "Wetware.Core.Text" } reader && cli.Contains(reader.Name) && cli.Contains(method.Name))
            || (method.IsConstructor && pooled.Contains(method.DeclaringType!.Name.Split('`')[0]))
            // Only ww creates these.
            || (method.DeclaringType is { Name: "LinkRewriter" or "CrawlRenewal" } own && cli.Contains(own.Name) && method.IsPublic)
            // The serializer creates the bodies of requests.
            || (method.IsConstructor && method.DeclaringType!.Namespace == "Wetware.AspNetCore.Api.Contracts"));
        var (programs, tests) = (Words("Cli/", "Testing/", "Client/Wolverine/"), Words("tests/", "fuzz/", "bench/"));
        var dead =
            from method in CodeGraph.Instance.Methods
            where !live.IsLive(method) && IsWritten(method)
            let property = method.IsSpecialName ? method.Name[(method.Name.IndexOf('_', StringComparison.Ordinal) + 1)..] : null
            where !programs.Contains(property ?? method.Name) && (property is null || !tests.Contains(property))
            let name = $"{method.DeclaringType!.FullName}.{method.Name}"
            where !Seams.ContainsKey(name)
            select name;
        var offences = string.Join('\n', dead.Distinct().Order(StringComparer.Ordinal));
        Assert.True(offences.Length == 0, $"Nothing that ships uses these:\n{offences}");
    }

    /// <summary>Whether a person wrote the method, not the compiler or the generator of the wire's contracts.</summary>
    private static bool IsWritten(MethodBase method)
    {
        for (var type = method.DeclaringType; type is not null; type = type.DeclaringType)
        {
            if (
                type.IsDefined(typeof(CompilerGeneratedAttribute)) || type.IsDefined(typeof(System.CodeDom.Compiler.GeneratedCodeAttribute))
            )
            {
                return false;
            }
        }

        return !method.IsAbstract
            && method.DeclaringType!.BaseType != typeof(MulticastDelegate)
            && !method.IsDefined(typeof(CompilerGeneratedAttribute))
            && method.DeclaringType!.Namespace != "Wetware.Protocol.Wire"
            && !method.DeclaringType!.FullName!.Contains(".Generated.", StringComparison.Ordinal);
    }

    /// <summary>The words in all source files of some folders.</summary>
    private static HashSet<string> Words(params string[] folders) =>
        [
            .. Sources
                .All.Where(source => Array.Exists(folders, folder => source.Path.StartsWith(folder, StringComparison.Ordinal)))
                .SelectMany(source => Word().Matches(source.Text))
                .Select(match => match.Value),
        ];

    /// <summary>A type that a pool creates through its constraint, so that no code names its constructor.</summary>
    [GeneratedRegex(@"\bPool<(?<type>\w+)", RegexOptions.ExplicitCapture, 10_000)]
    private static partial Regex Pooled();

    [GeneratedRegex("\\w+", RegexOptions.None, 10_000)]
    private static partial Regex Word();
}
