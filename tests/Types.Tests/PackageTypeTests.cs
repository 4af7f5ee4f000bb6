using Wetware.Tooling.Processes;
using Wetware.Types.Driver;

namespace Wetware.Types.Tests;

/// <summary>The types of widely used packages and of F#, and unions, work at each entrance or are refused with a working remedy.</summary>
[Long]
public sealed class PackageTypeTests
{
    /// <summary>The cases of <c>tests/Types/Packages</c>.</summary>
    private static readonly string[] s_cases =
    [
        "FunctionalResult",
        "FunctionalMaybe",
        "FunctionalValueObject",
        "FunctionalEntity",
        "ErrorOrValue",
        "FluentResult",
        "OneOfTwo",
        "VogenIds",
        "VogenKeys",
        "NodaInstant",
        "NodaDateKeys",
        "NodaZoned",
        "FSharpRecord",
        "FSharpStruct",
        "FSharpUnion",
        "FSharpClass",
        "UnionOfValues",
        "UnionWithList",
        "UnionOfRecords",
        "UnionWithHiddenField",
        "UnionWithFurtherField",
        "FSharpUnionWithHiddenField",
        "ClosedHierarchy",
    ];

    [Fact]
    public void Each_works_or_is_refused_with_a_converter_as_its_remedy()
    {
        var build = BuildCases();
        Passage[] passages =
        [
            .. from name in s_cases
            from number in new[] { 42, 7 }
            from entrance in Enum.GetValues<Entrance>()
            select new Passage(name, number, "é", entrance),
        ];
        var plain = Outcome.Of(build, build, passages);
        foreach (var same in plain.GroupBy(static one => one.Sent.Case))
        {
            var said = same.Select(static one => one.Said).FirstOrDefault(static text => text.Length > 0);
            TestContext.Current.TestOutputHelper?.WriteLine(
                $"{same.Key}: {same.Count(static one => one.IsEqual)} of {same.Count()} arrive. {said}"
            );
        }

        var wrong = plain.Where(static one =>
            !one.IsEqual && one.Sent.Refusal?.Contains("AddJsonConverter", StringComparison.Ordinal) != true
        );
        var remedied = build with { HasRemedies = true };
        var left = Outcome.Of(remedied, remedied, passages).Where(static one => !one.IsEqual || one.Said.Length > 0);
        string[] problems =
        [
            .. wrong.Concat(left).DistinctBy(static one => (one.Sent.Case, one.Said)).Select(static one => $"{one.Sent.Case}: {one}"),
        ];
        Assert.True(problems.Length == 0, string.Join('\n', problems));
    }

    [Fact]
    public void A_later_build_looks_into_the_options_and_unions_of_FSharp()
    {
        var build = BuildCases();
        Assert.All(Pass("EnumsInFSharp"), static one => Assert.True(one.IsEqual && one.Said.Length == 0, $"{one}"));
        Assert.All(Pass("RenameInOption"), static one => AssertNamed(one, "Count"));
        Assert.All(Pass("RenameInUnion"), static one => AssertNamed(one, "cents"));
        Assert.All(Pass("DropInUnion"), static one =>
            Assert.True(one.IsEqual && one.Said.Contains(".cents", StringComparison.Ordinal), $"{one}")
        );

        List<Outcome> Pass(string name)
        {
            var sent = build.Send(Enum.GetValues<Entrance>().Select(entrance => new Passage(name, 42, "é", entrance)));
            return Outcome.Of(sent.ConvertAll(one => one with { Case = $"{name}Later" }), build);
        }

        static void AssertNamed(Outcome outcome, string member)
        {
            Assert.True(outcome.Said.Contains(member, StringComparison.Ordinal), $"{outcome}");
            Assert.True(outcome.Received.Refusal is not null, $"{outcome}");
        }
    }

    private static Build BuildCases()
    {
        var project = Path.Combine(Build.Folder, "Packages", "CSharp");
        var built = ChildProcess.Run("dotnet", ["build", project, "-c", "Release", "-v", "q", "--disable-build-servers"]);
        Assert.True(built.Code == 0, built.Output);
        return Build.Current(Path.Combine(project, "bin", "Release", "net11.0", "cases.dll"));
    }
}
