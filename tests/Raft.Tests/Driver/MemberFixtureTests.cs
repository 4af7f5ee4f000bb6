using Wetware.Core;

namespace Wetware.Raft.Tests.Driver;

/// <summary>The folders that each release of <c>RaftMember</c> has written open whole. WW_GOLDEN=rewrite records those of this build.</summary>
[Medium]
public sealed class MemberFixtureTests : IDisposable
{
    private static readonly string s_fixtures = Path.Combine(Testing.Conformance.Root, "tests", "Formats", "raft-member");
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("fixture");

    public static TheoryData<string> Archives => [.. Directory.GetFiles(s_fixtures).Select(static path => Path.GetFileName(path))];

    public void Dispose() => _folder.Delete(recursive: true);

    [Theory]
    [MemberData(nameof(Archives))]
    public Task The_folders_of_a_release_open_whole(string archive) => CheckAsync(Path.Combine(s_fixtures, archive));

    [Fact]
    public async Task The_folders_of_this_build_open_whole()
    {
        var isKept = Environment.GetEnvironmentVariable("WW_GOLDEN") == "rewrite";
        var archive = Path.Combine(isKept ? s_fixtures : _folder.FullName, $"{WetwareTelemetry.Version}.tar.br");
        await using (var group = new MemberFixture(_folder.CreateSubdirectory("recorded").FullName))
        {
            await group.RecordAsync(archive);
        }

        await CheckAsync(archive);
    }

    private async Task CheckAsync(string archive)
    {
        string[] names = ["a", "b", "d"];
        await using var group = new MemberFixture(_folder.CreateSubdirectory("unpacked").FullName);
        await group.UnpackAsync(archive);
        await Task.WhenAll(names.Select(name => group.StartAsync(name)));
        await group.ProposeAsync(MemberFixture.Commands + 1, MemberFixture.Commands + 1);
        foreach (var name in names)
        {
            Assert.Equal(Enumerable.Range(1, MemberFixture.Commands + 1), await group.ReadAsync(name));
            Assert.Equal(names, group[name].Members.Order(StringComparer.Ordinal), StringComparer.Ordinal);
        }
    }
}
