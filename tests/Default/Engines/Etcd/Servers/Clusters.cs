namespace Paxtor.Etcd.Tests.Servers;

/// <summary>One member, shared by a collection of tests.</summary>
public sealed class OneMember() : EtcdCluster(1);

/// <summary>Three members, shared by a collection of tests.</summary>
public sealed class ThreeMembers() : EtcdCluster(3);

/// <summary>Three members for tests of faults.</summary>
public sealed class FaultyMembers() : EtcdCluster(3);

/// <summary>Three members for tests of locks.</summary>
public sealed class LockMembers() : EtcdCluster(3);

[CollectionDefinition(nameof(OneMember))]
public sealed class OneMemberTests : ICollectionFixture<OneMember>;

[CollectionDefinition(nameof(ThreeMembers))]
public sealed class ThreeMemberTests : ICollectionFixture<ThreeMembers>;

[CollectionDefinition(nameof(FaultyMembers))]
public sealed class FaultyMemberTests : ICollectionFixture<FaultyMembers>;

[CollectionDefinition(nameof(LockMembers))]
public sealed class LockMemberTests : ICollectionFixture<LockMembers>;
