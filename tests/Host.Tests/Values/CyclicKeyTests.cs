using System.Collections.Immutable;
using Wetware.Protocol;

namespace Wetware.Host.Tests.Values;

/// <summary>The JSON of a subclass has its own members first, so a set in a cycle gets an object before its id.</summary>
public sealed class CyclicKeyTests
{
    [Theory]
    [InlineData(FeatureLevel.ClosedTypes - 1)]
    [InlineData(FeatureLevel.ClosedTypes)]
    public void A_set_and_a_dictionary_find_their_keys_after_a_snapshot(int level)
    {
        var (student, course) = (new Student { Id = 1 }, new Course { Id = 7 });
        student.Courses.Add(course);
        course.Students.Add(student);
        course.Marks[student] = 5;
        var replica = Holding(student, level);
        Assert.Null(replica.Loss);

        var loaded = ((Keeper<Student>)replica.Reload().Core.Machine).State.Value!;
        var taken = Assert.Single(loaded.Courses);
        Assert.False(taken.Students.Add(loaded));
        Assert.Equal(5, taken.Marks[loaded]);
    }

    [Fact]
    public void An_immutable_set_is_refused_only_if_it_would_not_find_them()
    {
        var (one, other) = (new Friend { Id = 1 }, new Friend { Id = 2 });
        (one.Friends, one.Best) = ([other], other);
        Assert.Null(Holding(one).Loss);

        other.Friends = [one];
        Assert.Contains("would not find its keys", Holding(one).Loss, StringComparison.Ordinal);
    }

    private static Replica Holding<T>(T value, int level = FeatureLevel.ClosedTypes)
    {
        var replica = Replica.Start(static () => new Keeper<T>(), level);
        ((Keeper<T>)replica.Core.Machine).State.Value = value;
        return replica;
    }

    private abstract class Entity
    {
        public int Id { get; set; }

        public override bool Equals(object? obj) => obj is Entity other && other.Id == Id;

        public override int GetHashCode() => Id;
    }

    private sealed class Student : Entity
    {
        public HashSet<Course> Courses { get; } = [];
    }

    private sealed class Course : Entity
    {
        public HashSet<Student> Students { get; } = [];

        public Dictionary<Student, int> Marks { get; } = [];
    }

    private sealed class Friend : Entity
    {
        public ImmutableHashSet<Friend> Friends { get; set; } = [];

        public Friend? Best { get; set; }
    }
}
