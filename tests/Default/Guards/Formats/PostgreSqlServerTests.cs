using Paxtor.Tests.PostgreSql;

namespace Paxtor.Formats.Tests;

[CollectionDefinition(nameof(PostgreSqlServer))]
public sealed class PostgreSqlServerTests : ICollectionFixture<PostgreSqlServer>;
