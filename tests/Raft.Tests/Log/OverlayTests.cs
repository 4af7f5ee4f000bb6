using Wetware.Core;
using Wetware.Raft.Log.Files;

namespace Wetware.Raft.Tests.Log;

/// <summary>The offline tools read back what they have written, and the folder stays as it was.</summary>
public sealed class OverlayTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("ww-overlay-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public void Writes_and_zeros_cover_the_bytes_below()
    {
        var random = new Prng(1);
        var original = new byte[300_000];
        random.Fill(original);
        File.WriteAllBytes(Path.Combine(_folder, "file"), original);
        byte[] expected = [.. original];
        using (var files = new OverlayFileSystem(_folder))
        {
            using var file = files.Open("file");
            for (var write = 0; write < 20; write++)
            {
                var offset = random.Between(0, 200_000);
                var range = expected.AsSpan(offset, random.Between(1, 100_000));
                range.Clear();
                random.Fill(write % 3 == 0 ? [] : range);
                file.WriteAt(range, offset);

                var read = new byte[expected.Length + 1];
                Assert.Equal(expected, read[..file.ReadAt(read, 0)]);
            }
        }

        Assert.Equal(original, File.ReadAllBytes(Path.Combine(_folder, "file")));
    }
}
