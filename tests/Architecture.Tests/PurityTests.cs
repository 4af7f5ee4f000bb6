using System.Reflection;
using Wetware.Architecture.Tests.Code;

namespace Wetware.Architecture.Tests;

/// <summary>
/// Pure code uses no clock, no random numbers of its own, and no socket, file, lock, task or log, neither directly nor through our other
/// code. The check does not follow calls through an interface.
/// </summary>
public class PurityTests
{
    /// <summary>The symbols that pure code may not use, from the list that the compiler's analyzer also reads.</summary>
    private static readonly string[] Banned =
    [
        .. File.ReadLines(Path.Combine(Sources.Root, "BannedSymbols.txt"))
            .Select(line => Prefix(line[..line.IndexOf(';', StringComparison.Ordinal)])),
    ];

    /// <summary>The pools of objects and arrays. Their locks protect lists of unused items, and do not change any result.</summary>
    private static readonly string[] s_exempt = ["Wetware.Core.Threading.ObjectPool`1", "Wetware.Core.Threading.ArrayShelf"];

    /// <summary>Each pure namespace, with the inner namespaces that may do I/O.</summary>
    public static TheoryData<string, string[]> Pure() =>
        new()
        {
            { "Wetware.Core", ["Wetware.Core.Files", "Wetware.Core.Threading"] },
            { "Wetware.Capnp", [] },
            { "Wetware.Rpc.Vat", [] },
            { "Wetware.Rpc.Flow", [] },
            { "Wetware.Membership", [] },
            { "Wetware.Raft", ["Wetware.Raft.Log.Files", "Wetware.Raft.Driver"] },
            { "Wetware.Raft.Driver.Replicas", ["Wetware.Raft.Log.Files"] },
            { "Wetware.Raft.Driver.Wire", [] },
            { "Wetware.Queue", [] },
            { "Wetware.Client.Scheduling", [] },
            { "Wetware.Crawler", ["Wetware.Crawler.Fetch"] },
        };

    [Theory]
    [MemberData(nameof(Pure))]
    public void Pure_code_reaches_nothing_of_the_outside(string area, string[] edges)
    {
        var roots = CodeGraph.Instance.Methods.Where(method => Lies(method, area) && !edges.Any(edge => Lies(method, edge)));
        var offences = Reach(roots, edges);
        Assert.True(offences.Count == 0, string.Join("\n", offences));
    }

    /// <summary>Code in a turn (one iteration of the Raft loop) must use the loop's own time, which is fixed for the whole turn.</summary>
    [Theory]
    [InlineData("Wetware.Host.Consensus.RaftGroups.")]
    [InlineData("Wetware.Host.Consensus.RaftGroup.")]
    [InlineData("Wetware.Host.Services.Queues.Local.DueTimer.Observe")]
    [InlineData("Wetware.Host.Services.Machines.MachineUpkeep.<TimeAsync>b")]
    public void Code_in_a_turn_of_the_Raft_loop_reads_no_other_clock(string prefix)
    {
        string[] readings = ["get_UtcNow", "GetUtcNow", "get_Now", "GetTimestamp", "GetElapsedTime", "get_Elapsed", "get_TickCount"];
        var roots = CodeGraph.Instance.Methods.Where(method => NameOf(method).StartsWith(prefix, StringComparison.Ordinal)).ToArray();
        var offences = Reach(roots, ["Wetware.Host.Platform.Loops"]).FindAll(way => readings.Any(way[way.LastIndexOf('.')..].Contains));
        Assert.NotEmpty(roots);
        Assert.True(offences.Count == 0, string.Join("\n", offences));
    }

    [Fact]
    public void A_banned_call_is_seen_through_a_method_between()
    {
        var roots = CodeGraph.Instance.Methods.Where(method => method.DeclaringType == typeof(Host.WetwareNode));
        Assert.Contains(Reach(roots, []), offence =>
            offence.StartsWith("Wetware.Host.WetwareNode.", StringComparison.Ordinal)
            && offence.Contains(" -> Wetware.", StringComparison.Ordinal)
            && offence.EndsWith("System.Threading.Lock.EnterScope", StringComparison.Ordinal)
        );
    }

    /// <summary>
    /// The prefix of the member names that a symbol stands for: a type, a namespace, a method or the getter of a property.
    /// </summary>
    private static string Prefix(string symbol) =>
        symbol[0] switch
        {
            'T' or 'N' => symbol[2..] + ".",
            'P' => symbol[2..].Insert(symbol.LastIndexOf('.') - 1, "get_"),
            _ => symbol[2..],
        };

    private static bool IsEdge(MethodBase method, string[] edges) =>
        s_exempt.Contains(method.DeclaringType!.FullName) || edges.Any(edge => Lies(method, edge));

    private static bool Lies(MethodBase method, string area) =>
        (method.DeclaringType!.Namespace + ".").StartsWith(area + ".", StringComparison.Ordinal);

    /// <summary>The shortest path from the roots to each banned member.</summary>
    private static List<string> Reach(IEnumerable<MethodBase> roots, string[] edges)
    {
        var from = roots.ToDictionary(root => root, _ => (MethodBase?)null);
        var waiting = new Queue<MethodBase>(from.Keys);
        var offences = new List<string>();
        while (waiting.TryDequeue(out var method))
        {
            foreach (var used in CodeGraph.Instance.UsesOf(method))
            {
                var name = NameOf(used);
                if (Array.Exists(Banned, banned => name.StartsWith(banned, StringComparison.Ordinal)))
                {
                    offences.Add(Way(method, from) + " -> " + name);
                }
                else if (used is MethodBase next && !IsEdge(next, edges) && from.TryAdd(next, method))
                {
                    waiting.Enqueue(next);
                }
            }
        }

        return offences;
    }

    private static string Way(MethodBase last, Dictionary<MethodBase, MethodBase?> from)
    {
        var way = NameOf(last);
        while (from[last] is { } before)
        {
            way = NameOf(before) + " -> " + way;
            last = before;
        }

        return way;
    }

    private static string NameOf(MemberInfo member) =>
        member is Type type ? type.FullName + "." : $"{member.DeclaringType?.FullName?.Replace('+', '.')}.{member.Name}";
}
