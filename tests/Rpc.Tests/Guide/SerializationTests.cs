using Wetware.Capnp;

namespace Wetware.Rpc.Tests.Guide;

/// <summary>The guide's messages without RPC.</summary>
public sealed class SerializationTests
{
    [Fact]
    public void A_message_is_written_queried_and_printed()
    {
        using var builder = new MessageBuilder();
        var written = builder.InitRoot<Track.Builder>();
        written.SetName("walk");
        var points = written.InitPoints(2);
        var last = points[1];
        last.X = 3;
        var bytes = builder.ToArray();

        using var reader = new MessageReader();
        reader.Open(bytes);
        var track = reader.GetRoot<Track.Reader>();
        var sum = track.Points.Sum(point => point.X);
        var text = track.ToString(); // (name = "walk", points = [(x = 0, y = 0), (x = 3, y = 0)])

        Assert.Equal(3, sum);
        Assert.Equal("""(name = "walk", points = [(x = 0, y = 0), (x = 3, y = 0)])""", text);
        Assert.Equal(text, written.ToString());
        Assert.Equal([0, 3], points.Select(point => point.X));
    }

    [Fact]
    public void A_loop_can_read_its_list_for_each_element()
    {
        using var builder = new MessageBuilder();
        var last = builder.InitRoot<Track.Builder>().InitPoints(10_000)[^1];
        last.X = 7;
        using var reader = new MessageReader();
        reader.Open(builder.ToArray());
        var track = reader.GetRoot<Track.Reader>();
        var sum = 0;
        for (var i = 0; i < track.Points.Count; i++)
        {
            sum += track.Points[i].X;
        }

        Assert.Equal(7, sum);
    }
}
