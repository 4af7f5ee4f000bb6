using System.Diagnostics;
using static Wetware.Linearizability.Tests.Classes;

namespace Wetware.Linearizability.Tests;

/// <summary>Without options, a gap that the user can close fails the test, and the printed line accepts only that gap.</summary>
public sealed class DefaultTests
{
    private static readonly ExploreOptions s_few = new()
    {
        Seed = 1,
        Programs = 24,
        ShrinkSchedules = 50,
        ReportFolder = null,
    };

    [Fact]
    public void Each_missing_barrier_is_accepted_by_its_field_or_its_place()
    {
        var test = Linearizable
            .Of(() => new Box())
            .Operation(box => box.Open())
            .Operation(box => box.Fill())
            .Operation(box => box.Width)
            .Operation(box => box.Weight);
        var first = Fails(test, s_few);
        Assert.StartsWith("missing barrier", first, StringComparison.Ordinal);
        var second = Fails(test, s_few with { Accepts = AdviceOf(first) });
        Assert.NotEqual(AdviceOf(first), AdviceOf(second));

        var one = Linearizable.Of(() => new Box()).Operation(box => box.Open()).Operation(box => box.Width);
        var report = Fails(one, s_few);
        Passes(one, s_few with { Accepts = AdviceOf(report) | GapKinds.Timer });
        Passes(one, s_few with { Accepts = GapKinds.MissingBarrier.For(report.Split(" at ")[1].Split(' ')[0]) });
        Fails(one, s_few with { Accepts = GapKinds.MissingBarrier.For("DefaultTests.cs:1") });
        Assert.Contains(Passes(one, s_few with { Strict = false }).Unchecked, static gap => gap.Kind == GapKinds.MissingBarrier);
    }

    [Fact]
    public void A_wrong_result_is_reported_before_its_missing_barrier() =>
        Assert.StartsWith(
            "not linearizable",
            Fails(Linearizable.Of(() => new int[1]).Operation(all => ++all[0]), s_few),
            StringComparison.Ordinal
        );

    [Fact]
    public void A_shared_object_is_accepted_by_its_type()
    {
        var test = Linearizable
            .Of(() => (Start: new ProcessStartInfo(), Names: new List<string>()))
            .Operation(both => both.Start.FileName = "a");
        var accepted = s_few with { Accepts = AdviceOf(Fails(test, s_few)) };
        Passes(test, accepted);
        Assert.StartsWith("data race", Fails(test.Operation(both => both.Names.Add("a")), accepted), StringComparison.Ordinal);
    }

    [Fact]
    public void Real_threads_need_a_result_too()
    {
        var test = Linearizable.Of(() => new List<int>()).Operation(all => all.Clear());
        var options = new FuzzOptions
        {
            Seed = 1,
            Programs = 1,
            Runs = 1,
            ClientsMax = 1,
            ReportFolder = null,
        };
        var failure = Assert.Throws<LinearizabilityException>(() => test.Fuzz(options, TestContext.Current.CancellationToken));
        test.Fuzz(options with { Accepts = AdviceOf(failure.Message) }, TestContext.Current.CancellationToken);
    }

    [Fact]
    public void A_name_has_one_kind() => Assert.Throws<ArgumentException>(() => (GapKinds.Timer | GapKinds.Assembly).For("a"));

    private sealed class Box
    {
        private bool _isOpen;
        private bool _isFull;
        private int _width;
        private int _weight;

        public int Width => _isOpen ? _width : -1;

        public int Weight => _isFull ? _weight : -1;

        public void Open()
        {
            _width = 1;
            _isOpen = true;
        }

        public void Fill()
        {
            _weight = 1;
            _isFull = true;
        }
    }
}
