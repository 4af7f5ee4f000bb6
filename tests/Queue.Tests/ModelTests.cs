using Wetware.Queue.Tests.Programs;
using Property = Wetware.Testing.Property;

namespace Wetware.Queue.Tests;

/// <summary>Compares the <c>QueueMachine</c> with the model, and with a replica that is restored from snapshots.</summary>
[Long]
public class ModelTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(5)]
    [InlineData(Protocol.ClusterLevel.Implemented - 1)]
    [InlineData(Protocol.ClusterLevel.Implemented)]
    public void The_machine_answers_as_the_model_does_and_every_replica_the_same(int level) =>
        Property.Check(new QueuePrograms(() => new Model(), level), cases: 300, steps: 200);

    [Theory]
    [InlineData(9)]
    [InlineData(Protocol.ClusterLevel.Implemented)]
    public void The_machine_answers_crashing_consumers_as_the_model_does(int level) =>
        Property.Check(new CrashPrograms(() => new Model(), level), cases: 150, steps: 200);

    /// <summary>From level 11 on, a queue refuses most of these programs. The drill <c>QueueLife</c> has the model of those rules.</summary>
    [Theory]
    [InlineData(9)]
    [InlineData(10)]
    public void Subscribers_get_the_copies_that_the_model_gives_them(int level) =>
        Property.Check(new QueuePrograms(() => new Model(), level, subscribes: true), cases: 300, steps: 200);

    [Fact]
    public void A_model_that_serves_only_the_first_subscriber_is_detected() =>
        Property.Finds(new QueuePrograms(() => new ModelWithOneSubscriber(), level: 10, subscribes: true), stepsMax: 10);

    [Theory]
    [InlineData(9)]
    [InlineData(Protocol.ClusterLevel.Implemented)]
    public void The_machine_limits_leases_as_the_model_does(int level) =>
        Property.Check(new CrashPrograms(() => new Model(), level, hasLimits: true), cases: 150, steps: 200);

    [Theory]
    [InlineData(Protocol.FeatureLevel.GroupRuns - 1)]
    [InlineData(Protocol.ClusterLevel.Implemented)]
    public void The_machine_lends_runs_as_the_model_does(int level) =>
        Property.Check(new RunPrograms(() => new Model(), level), cases: 300, steps: 200);

    [Fact]
    public void A_model_in_which_an_ack_leaves_the_earlier_messages_of_its_run_is_detected() =>
        Property.Finds(new RunPrograms(() => new ModelThatAcksOne(), Protocol.FeatureLevel.GroupRuns), stepsMax: 10);

    [Fact]
    public void A_model_that_blames_each_member_of_a_cohort_is_detected() =>
        Property.Finds(new CrashPrograms(() => new ModelThatBlamesCohorts(), level: 10), stepsMax: 20);

    [Fact]
    public void A_model_in_which_an_expired_lease_still_acks_is_detected_in_a_few_steps() =>
        // The shortest failing program: enqueue, lease, wait until it has expired, lease again, ack with the first lease.
        Property.Finds(new QueuePrograms(() => new ModelThatForgives()), stepsMax: 10);

    [Fact]
    public void A_model_that_blames_each_message_of_a_dead_consumer_is_detected() =>
        Property.Finds(new QueuePrograms(() => new ModelThatBlames(), level: 2), stepsMax: 10);

    private sealed class ModelWithOneSubscriber : Model
    {
        protected override List<ModelQueue> SubscribersOf(ModelQueue source) => [.. base.SubscribersOf(source).Take(1)];
    }

    private sealed class ModelThatAcksOne : Model
    {
        protected override void AckEarlier(ModelQueue queue, ModelMessage message) { }
    }

    private sealed class ModelThatBlamesCohorts : Model
    {
        protected override bool IsExcused(ModelMessage message) => !message.IsSuspect && base.IsExcused(message);
    }

    private sealed class ModelThatBlames : Model
    {
        protected override bool IsExcused(ModelMessage message) => false;
    }
}
